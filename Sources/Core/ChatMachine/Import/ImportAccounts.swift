import ChatModel
import ClusterModel

/// Opens accounts without a password. Those that exist stay as they are.
package struct ImportAccounts: DirectoryCommand {
    package static let kind = CommandKind.importAccounts
    package static var result: ResultCase<[AccountImportOutcome]> { .accountImports }
    package static var introducedIn: FeatureVersion { .fourth }
    package static let countMax = 100

    package let accounts: [ImportedAccount]
    package let actor: Principal

    package init(_ accounts: [ImportedAccount], by actor: Principal) {
        self.accounts = accounts
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.accounts.count <= Self.countMax && self.accounts.allSatisfy(\.isWellFormed)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.accounts)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.accounts = try reader.readArray(bytesEach: 24)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal)
        -> [AccountImportOutcome]
    {
        try machine.importAccounts(self.accounts, self.actor, &effects)
    }
}

extension ResultCase<[AccountImportOutcome]> {
    package static var accountImports: Self {
        Self(wrap: { .accountImports($0) }, unwrap: { if case .accountImports(let value) = $0 { value } else { nil } })
    }
}

import ChatModel
import ClusterModel

/// What `ImportAccounts` would answer for each account alone.
package struct PlanAccountImport: DirectoryQuery {
    package static let kind = QueryKind.planAccountImport
    package static var result: AnswerCase<[AccountImportOutcome]> { .accountImports }

    package let accounts: [ImportedAccount]

    package init(_ accounts: [ImportedAccount]) {
        self.accounts = accounts
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.accounts)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.accounts = try reader.readArray(bytesEach: 24)
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[AccountImportOutcome]> {
        .answer(self.accounts.map(machine.outcome(ofImporting:)))
    }
}

extension AnswerCase<[AccountImportOutcome]> {
    package static var accountImports: Self {
        Self(wrap: { .accountImports($0) }, unwrap: { if case .accountImports(let value) = $0 { value } else { nil } })
    }
}

import ChatModel
import ClusterModel
import HashTreeCollections

/// Replaces the ledger with its next version, so a late or repeated command notifies nobody.
package struct PutFaultLedger: DirectoryCommand {
    package static let kind: CommandKind = .putFaultLedger
    package static var introducedIn: FeatureVersion { .seventh }

    package let ledger: FaultLedger
    package let notifies: Bool

    package init(_ ledger: FaultLedger, notifies: Bool) {
        self.ledger = ledger
        self.notifies = notifies
    }

    package var isWellFormed: Bool {
        self.ledger.entries.count <= FaultLedger.entriesMax
            && self.ledger.entries.allSatisfy { $0.key.utf8.count <= FaultLedger.keyBytesMax }
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.ledger)
        writer.write(self.notifies)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), notifies: try reader.read())
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        guard self.ledger.version == machine.directory.faults.version + 1 else { throw .conflict }
        // The notice waits for the first account.
        guard !self.notifies || machine.directory.activeAdministrators > 0 else { throw .conflict }
        machine.directory.faults = self.ledger
        machine.record(.put(kind: .faultLedger, key: [], value: self.ledger.encoded), &effects)
        guard self.notifies else { return }
        for admin in machine.directory.accounts.values.filter(\.isActiveAdministrator).map(\.id).sorted() {
            machine.send(.serverFault(admin), to: .user(admin), &effects)
        }
    }
}

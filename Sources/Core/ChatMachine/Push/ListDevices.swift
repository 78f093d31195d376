import ChatModel
import ClusterModel

/// A user's push devices, without those of expired sessions. Nodes before data version 4 cannot decode it.
package struct ListDevices: UserQuery {
    package static let kind = QueryKind.devices
    package static var result: AnswerCase<[PushDevice]> {
        AnswerCase(wrap: { .devices($0) }, unwrap: { if case .devices(let value) = $0 { value } else { nil } })
    }

    package let user: UserID

    package init(_ user: UserID) { self.user = user }

    package func encode(into writer: inout ByteWriter) { writer.write(self.user) }
    package init(from reader: inout ByteReader) throws(WireError) { self.user = try reader.read() }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[PushDevice]> {
        guard let entry = machine.users[self.user] else { throw .notFound }
        return .answer(entry.extras.devices.filter { entry.hasSession($0.session, at: machine.steadyClock) })
    }
}

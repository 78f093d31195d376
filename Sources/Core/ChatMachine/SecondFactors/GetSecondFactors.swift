import ChatModel
import ClusterModel

/// With the secrets, for the node that checks a code or a signature. Nodes know it since data version 4.
package struct GetSecondFactors: UserQuery {
    package static let kind = QueryKind.secondFactors
    package static var result: AnswerCase<SecondFactors> {
        AnswerCase(
            wrap: { .secondFactors($0) }, unwrap: { if case .secondFactors(let value) = $0 { value } else { nil } })
    }

    package let user: UserID

    package init(_ user: UserID) {
        self.user = user
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<SecondFactors> {
        guard machine.users[self.user] != nil else { throw .notFound }
        return .answer(machine.secondFactors[self.user] ?? SecondFactors())
    }
}

import ChatModel
import ClusterModel

/// One of a user's surfaces; nil if it has expired or never existed.
package struct GetSurface: UserQuery {
    package static let kind = QueryKind.surface
    package static var result: AnswerCase<Surface?> {
        AnswerCase(wrap: { .surface($0) }, unwrap: { if case .surface(let value) = $0 { .some(value) } else { nil } })
    }

    package let user: UserID
    package let key: Surface.Key

    package init(_ user: UserID, _ key: Surface.Key) {
        self.user = user
        self.key = key
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.key = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Surface?> {
        guard let entry = machine.users[self.user] else { throw .notFound }
        guard entry.extras.surfaces[self.key] != nil else { return .answer(nil) }
        let key = self.key.recordKey(of: self.user)
        let page = ItemPage(kind: .surface, from: key, to: key + [0], limit: 1, isDescending: false)
        return .needsHistory(.items(page, as: .surface))
    }
}

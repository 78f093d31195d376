import ChatModel
import ClusterModel
import HashTreeCollections

/// The grants of one person or of all, newest first. Since data version 5.
package struct ListGrants: DirectoryQuery {
    package static let kind = QueryKind.grants
    package static var result: AnswerCase<[OAuthGrant]> { .list() }

    private let user: UserID?
    /// The highest id to list.
    private let newest: SessionID?
    private let limit: UInt32

    package init(of user: UserID?, from newest: SessionID? = nil, limit: UInt32 = UInt32(OAuthGrant.countMax)) {
        self.user = user
        self.newest = newest
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.newest)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(of: try reader.readOptional(), from: try reader.readOptional(), limit: try reader.read())
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[OAuthGrant]> {
        // One more than the largest page, which tells where the next one begins.
        let limit = Int(min(max(self.limit, 1), 201))
        var page: [OAuthGrant] = []
        func offer(_ grants: [OAuthGrant]) {
            for grant in grants where self.newest.map({ grant.id <= $0 }) ?? true {
                guard page.count < limit || grant.id > page[limit - 1].id else { continue }
                page.insert(grant, at: page.firstIndex { $0.id < grant.id } ?? page.count)
                if page.count > limit { page.removeLast() }
            }
        }
        if let user = self.user {
            offer(machine.oauth.grants[user] ?? [])
        } else {
            for grants in machine.oauth.grants.values { offer(grants) }
        }
        return .answer(page)
    }
}

import ChatModel
import ClientProtocol
import ClusterModel
import Foundation
import JSON

/// Finds existing accounts for the people of an export. Writes nothing.
struct AccountLookup {
    private struct Page: Decodable {
        struct User: Decodable {
            let id: String
            let username: String
        }
        let items: [User]
        let next_cursor: String?
    }

    /// For more names, reading the list of all users takes fewer requests of the administrator's rate limit.
    private static let searchesMax = 20

    let server: any ImportServer

    /// By the given names. One with an `@` is a verified address.
    func accounts(named names: Set<String>) async throws -> [String: UserID] {
        var found = try await self.owners(of: names.filter { $0.contains("@") }.sorted())
        let usernames = names.filter { TextRule.username.complaint(about: $0) == nil }
        var known: [String: UserID] = [:]
        for prefix in usernames.count > Self.searchesMax ? [""] : usernames.map(FoldedName.username) {
            try await self.read(prefix, into: &known)
        }
        for name in usernames { found[name] = known[FoldedName.username(name)] }
        return found
    }

    /// The accounts that have verified these addresses.
    func owners(of addresses: [String]) async throws -> [String: UserID] {
        struct Response: Decodable {
            struct Item: Decodable {
                let email_user_id: String?
            }
            let items: [Item]
        }
        var owners: [String: UserID] = [:]
        for batch in addresses.filter({ TextRule.emailAddress.complaint(about: $0) == nil }).batches(of: 200) {
            let request = JSONWriter.object { writer in
                writer.field("dry_run", true)
                writer.objects("users", batch) { writer, address in
                    writer.field("key", "probe")
                    writer.field("username", "probe")
                    writer.field("email", address)
                }
            }
            let response: Response = try await self.server.post("users", request)
            for (address, item) in zip(batch, response.items) {
                owners[address] = item.email_user_id.flatMap { UserID($0) }
            }
        }
        return owners
    }

    /// The list is in the order of usernames, and also has matches in display names.
    private func read(_ prefix: String, into known: inout [String: UserID]) async throws {
        let path = "/v1/users?deactivated=true&limit=200" + (prefix.isEmpty ? "" : "&query=\(prefix)")
        var cursor = ""
        while true {
            let page: Page = try await self.server.get(path + cursor)
            for user in page.items { known[FoldedName.username(user.username)] = UserID(user.id) }
            guard let last = page.items.last, prefix.isEmpty || FoldedName.username(last.username) < prefix,
                let next = page.next_cursor?.addingPercentEncoding(withAllowedCharacters: .alphanumerics)
            else { return }
            cursor = "&cursor=" + next
        }
    }
}

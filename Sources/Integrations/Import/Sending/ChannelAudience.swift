import ChatModel
import ClusterModel
import JSON

/// Compares the members of a channel from an earlier run with those of the export, before any message is added.
struct ChannelAudience {
    struct Verdict {
        var takesMessages = true
        var takesMembers = true
    }

    private struct Member: Decodable {
        let user_id: String
        let username: String?
    }

    let plan: ChannelPlan
    let id: ChannelID
    let run: ImportRun

    /// Removes those who have lost the channel, where an import may.
    func restrict(_ state: ChannelState) async throws -> Verdict {
        guard state.status == "exists", !self.plan.type.isDirectOrGroup else { return Verdict() }
        let present = try await self.members()
        let position = state.position?.at ?? 0
        if self.run.isOlderExport, self.plan.lastAt <= position {
            // Its list would bring back people whom a later export has removed.
            return Verdict(takesMembers: present.isEmpty && position <= self.run.lastAt)
        }
        let listed = Set(self.plan.members.map(\.id))
        if state.used == true {
            self.note("member_not_added", listed.subtracting(present.keys).compactMap(self.run.names.username(ofID:)))
        }
        // Without a type, the members are the authors, and each export knows only some of them.
        guard self.plan.channel.type != nil else { return Verdict() }
        let outsiders = present.filter { user, _ in
            !listed.contains(user) && user != self.plan.steward
                && (state.type == "private" || self.run.guests.contains(user))
        }
        guard !outsiders.isEmpty else { return Verdict() }
        // An empty list says nothing about who has left.
        let isRemovable = state.used != true && !listed.isEmpty
        if isRemovable, try await self.remove(outsiders.keys.sorted()) {
            self.run.change("member_removed", count: outsiders.count)
            self.note("member_removed", Array(outsiders.values))
            return Verdict()
        }
        self.run.change("member_not_removed", count: outsiders.count)
        self.note("member_not_removed", Array(outsiders.values))
        return Verdict(takesMessages: false)
    }

    /// User names by id.
    private func members() async throws -> [UserID: String] {
        struct Page: Decodable { let members: [Member]? }
        var members: [UserID: String] = [:]
        var after: String?
        while true {
            let request = self.plan.request(keys: self.run.keys, isDryRun: true, listsMembers: true, after: after)
            let page: Page = try await self.run.server.post("channels", request)
            guard let items = page.members, let last = items.last, last.user_id != after else { return members }
            for item in items {
                if let id = UserID(item.user_id) { members[id] = item.username ?? item.user_id }
            }
            after = last.user_id
        }
    }

    /// - Returns: false if somebody has used the channel meanwhile.
    private func remove(_ users: [UserID]) async throws -> Bool {
        struct Response: Decodable { let refused: Int }
        guard !self.run.isDryRun else { return true }
        for batch in users.batches(of: 1_000) {
            let request = JSONWriter.object { writer in
                writer.array("members", [UserID]()) { $0.value($1) }
                writer.array("remove", batch) { $0.value($1) }
            }
            let response: Response = try await self.run.server.post("channels/\(self.id)/members", request)
            guard response.refused == 0 else { return false }
        }
        return true
    }

    private func note(_ reason: String, _ usernames: [String]) {
        var report = ImportReport()
        for name in usernames.sorted() { report.note(reason, "\(name) in \(self.plan.label)") }
        self.run.add(report)
    }
}

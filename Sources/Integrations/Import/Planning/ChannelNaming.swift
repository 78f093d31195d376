import ChatModel
import ClientProtocol

/// Finds the id and a free name for each channel. Writes nothing: texts refer to channels that do not exist yet.
struct ChannelNaming {
    private let server: any ImportServer
    private let keys: ImportKeys
    private var claims = NameClaims()
    private(set) var changes = ImportReport()
    /// The time of the newest message that earlier runs imported into these channels.
    private(set) var importedUntil: Int64 = 0

    init(server: any ImportServer, keys: ImportKeys) {
        self.server = server
        self.keys = keys
    }

    /// - Parameter assumedFree: a name that is taken only because this is a dry run.
    mutating func name(_ plans: inout [ChannelPlan], assumedFree: String?) async throws {
        try await self.replaceUnusableDirectChannels(&plans)
        let named = plans.indices.filter { !plans[$0].type.isDirectOrGroup }
        // Each channel gets the chance of its own name before a replacement is chosen for any other.
        for index in named {
            let own = RepairedName.channel(plans[index].channel.name, qualifier: nil, number: 1)
            if self.claims.claim(FoldedName.channel(own)) { plans[index].name = own }
        }
        var pending = named
        for refusals in 0..<NameClaims.attemptsMax where !pending.isEmpty {
            for index in pending where refusals > 0 || plans[index].name.isEmpty {
                plans[index].name = self.nextName(for: plans[index].channel, refusals: refusals)
            }
            var refused: [Int] = []
            for (index, state) in zip(pending, try await self.states(of: pending.map { plans[$0] })) {
                plans[index].assumesFreeName = state.status == "name_taken" && plans[index].name == assumedFree
                guard state.status != "name_taken" || plans[index].assumesFreeName,
                    let id = state.id.flatMap({ ChannelID($0) })
                else {
                    refused.append(index)
                    continue
                }
                self.importedUntil = max(self.importedUntil, state.position?.at ?? 0)
                if plans[index].continueInPrivate(after: state) {
                    self.changes.change("channel_continued_in_private", naming: "#\(state.name ?? plans[index].name)")
                    refused.append(index)
                    continue
                }
                plans[index].id = id
                plans[index].name = state.name ?? plans[index].name
                let names = [plans[index].channel.name, plans[index].channel.formerName].compactMap(\.self)
                if let other = names.first(where: { $0 != plans[index].name }) {
                    let old = RepairedName.line(other.prefix(bytes: 256))
                    self.changes.change("channel_renamed", naming: "#\(old) is \(plans[index].label)")
                }
            }
            pending = refused
        }
        if let index = pending.first { throw ImportFailure("cannot find a free name for \(plans[index].channel.key)") }
    }

    /// A direct channel that was begun in Roost cannot take older messages, and a group has a limited size.
    private mutating func replaceUnusableDirectChannels(_ plans: inout [ChannelPlan]) async throws {
        let direct = plans.indices.filter { plans[$0].type.isDirectOrGroup }
        var unusable = direct.filter { plans[$0].members.count > FormLimits.directPeopleMax }
        let asked = direct.filter { plans[$0].members.count <= FormLimits.directPeopleMax && plans[$0].records > 0 }
        for (index, state) in zip(asked, try await self.states(of: asked.map { plans[$0] })) {
            self.importedUntil = max(self.importedUntil, state.position?.at ?? 0)
            if state.status == "in_use" { unusable.append(index) }
        }
        for index in unusable {
            plans[index].makePrivate(id: .direct(of: plans[index].members.map(\.id)))
        }
        self.changes.change("direct_channel_made_private", count: unusable.count)
    }

    private mutating func nextName(for channel: ExportChannel, refusals: Int) -> String {
        let qualified = RepairedName.channel(channel.name, qualifier: channel.qualifier, number: 2)
        if channel.qualifier != nil, self.claims.claim(FoldedName.channel(qualified)) { return qualified }
        return self.claims.claimNext(key: channel.key, refusals: refusals, fold: FoldedName.channel) {
            RepairedName.channel(channel.name, qualifier: nil, number: $0)
        }
    }

    private func states(of plans: [ChannelPlan]) async throws -> [ChannelState] {
        try await plans.concurrentMap(width: 4) { [server, keys] plan in
            try await server.post("channels", plan.request(keys: keys, isDryRun: true))
        }
    }
}

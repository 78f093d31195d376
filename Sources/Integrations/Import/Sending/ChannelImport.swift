import ChatModel
import ClusterModel
import JSON
import SlackFormat

/// Imports one channel. Every step can be repeated: the channel's shard knows how far it has come.
struct ChannelImport: Sendable {
    struct Stored: Decodable {
        struct Rejection: Decodable {
            let index: Int
            let detail: String
        }
        let too_old: Int
        let expired: Int
        let roots_missing: Int
        let reactions_dropped: Int
        let pins_dropped: Int
        let rejected: [Rejection]
    }

    private struct Joined: Decodable { let refused: Int }

    let plan: ChannelPlan
    let id: ChannelID
    let run: ImportRun

    func perform() async throws {
        let state = try await self.open()
        guard state.status != "in_use" || self.plan.records > 0 else { return try await self.keepIDs(isNew: false) }
        guard state.status != "deleted" else {
            var report = ImportReport()
            report.change("channel_deleted", naming: self.plan.label)
            return self.run.add(report)
        }
        guard state.status == "created" || state.status == "exists" else {
            throw ImportFailure("somebody else has just created the channel for \(self.plan.keys[0])")
        }
        try await self.keepIDs(isNew: state.status == "created")
        let verdict = try await ChannelAudience(plan: self.plan, id: self.id, run: self.run).restrict(state)
        var messages = try ChannelMessages(self.plan, state: state, isWithheld: !verdict.takesMessages, run: self.run)
        var next = try messages.next()
        while let batch = next {
            // The next batch is translated while the cluster stores this one.
            async let report = self.store(batch)
            next = try messages.next()
            self.run.add(try await report)
        }
        // A channel that is in use takes no members from an import.
        let steward = verdict.takesMembers && state.used != true ? self.plan.steward : nil
        if steward != nil {
            var report = ImportReport()
            report.change("channel_owned_by_you", naming: self.plan.label)
            self.run.add(report)
        }
        guard !self.run.isDryRun else { return }
        let stewards = steward.map { [ChannelPlan.Member(id: $0, isOwner: true)] } ?? []
        if verdict.takesMembers { try await self.add(self.plan.members + stewards) }
        try await self.finish()
    }

    private func keepIDs(isNew: Bool) async throws {
        let ids = self.plan.slackIDs.map {
            // What apps send to a channel that has become private must not reach the public one.
            LaterRoutes.SlackID(
                text: $0, id: self.id.description, isNew: isNew,
                replaces: self.plan.publicUntil != nil)
        }
        self.run.add(try await self.run.later.keep(ids, isDryRun: self.run.isDryRun))
    }

    private func open() async throws -> ChannelState {
        let channel = self.plan.channel
        let topic = TopicText(
            [channel.topic, channel.purpose].map { self.run.content(of: $0).post.text },
            channelName: self.run.names.publicName)
        let request = self.plan.request(
            keys: self.run.keys, isDryRun: self.run.isDryRun, topic: topic.text,
            creator: self.run.names.userID(of: channel.creator))
        var state: ChannelState = try await self.run.server.post("channels", request)
        if self.plan.assumesFreeName { state.status = "created" }
        if topic.isShortened, state.status == "created" { self.run.change("topic_shortened") }
        return state
    }

    private func store(_ batch: ChannelMessages.Batch) async throws -> ImportReport {
        var report = batch.report
        report.add(try await ChannelAmendments(plan: self.plan, id: self.id, run: self.run).send(batch.amendments))
        var messages = batch.messages
        guard !self.run.isDryRun, !messages.isEmpty else {
            report.imported += messages.count(where: \.endsRecord)
            return report
        }
        try await self.uploadFiles(of: &messages, &report)
        let request = JSONWriter.object { $0.objects("messages", messages) { $1.write(to: &$0) } }
        let stored: Stored = try await self.run.server.post("channels/\(self.id)/messages", request)

        let rejected = Dictionary(stored.rejected.map { ($0.index, $0.detail) }) { first, _ in first }
        // What is too old is at the start. Messages that the cluster has already are from a request whose response
        // was lost, so they count as imported.
        var tooOld = [String](repeating: "older_than_channel_end", count: stored.too_old)
        tooOld += repeatElement("expired", count: stored.expired)
        for (index, message) in messages.enumerated() {
            if let detail = rejected[index] { report.addError("\(self.describe(message)): \(detail)") }
            let reason = rejected[index] != nil ? "rejected" : tooOld.isEmpty ? nil : tooOld.removeFirst()
            guard message.endsRecord else { continue }
            if let reason {
                report.skip(reason)
                report.note(reason, self.plan.label)
            } else {
                report.imported += 1
            }
        }
        report.change("reply_without_root", count: stored.roots_missing)
        report.change("reaction_dropped", count: stored.reactions_dropped)
        report.change("pin_dropped", count: stored.pins_dropped)
        return report
    }

    private func uploadFiles(of messages: inout [OutgoingMessage], _ report: inout ImportReport) async throws {
        let uploads = messages.enumerated().flatMap { index, message in
            message.part.files.map { (index: index, file: $0, at: message.place.at) }
        }
        let outcomes = try await uploads.concurrentMap(width: 2) {
            try await self.run.files.upload($0.file, to: self.id, at: $0.at)
        }
        for ((index, file, _), outcome) in zip(uploads, outcomes) {
            let detail = self.plan.describe(file, at: messages[index].place.at)
            switch outcome {
            case .uploaded(let id):
                messages[index].fileIDs.append(id)
                continue
            case .missing(let reason): report.change(reason, naming: detail)
            case .failed(let cause):
                report.change("file_missing", naming: detail)
                report.addError("\(self.describe(messages[index])): file \(RepairedName.file(file.name)): \(cause)")
            }
            messages[index].part.post.appendLine(MessagePart.note(for: file))
        }
    }

    private func add(_ members: [ChannelPlan.Member]) async throws {
        for batch in members.batches(of: 1_000) {
            let request = JSONWriter.object { writer in
                writer.objects("members", batch) { writer, member in
                    writer.field("user_id", member.id)
                    if member.isOwner, !self.plan.type.isDirectOrGroup { writer.field("owner", true) }
                    if let time = member.readUntil { writer.field("read_until", min(max(time, 0), self.run.now)) }
                }
            }
            let joined: Joined = try await self.run.server.post("channels/\(self.id)/members", request)
            self.run.change("member_not_added", count: joined.refused)
        }
    }

    private func finish() async throws {
        let channel = self.plan.channel
        let posters = channel.posters.compactMap { self.run.names.userID(of: $0) }.prefix(ChannelRights.postersMax)
        let request = JSONWriter.object { writer in
            guard !self.plan.type.isDirectOrGroup else { return }
            for right: StaticString in ["post_right", "reply_right", "add_right"]
            where channel.ownersOnly.contains("\(right)") {
                writer.field(right, "owners")
            }
            if !posters.isEmpty {
                writer.key("poster_ids")
                writer.beginArray()
                for poster in posters { writer.value(poster.description) }
                writer.endArray()
            }
            guard channel.isArchived else { return }
            writer.field("archived", true)
            if let time = channel.archivedAt, (1...self.run.now).contains(time) { writer.field("archived_at", time) }
        }
        try await self.run.server.send("channels/\(self.id)/finish", request)
    }

    private func describe(_ message: OutgoingMessage) -> String {
        "channel \(self.plan.keys[0]), message of \(CalendarTime(Timestamp(milliseconds: message.place.at)).text)"
    }
}

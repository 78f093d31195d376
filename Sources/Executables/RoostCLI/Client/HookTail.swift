import Foundation

/// `roost ctl hooks tail`: prints the last attempts of an outgoing webhook, then each new one, until the process ends.
struct HookTail {
    private var session: CtlSession
    private let path: String
    private let printsJSON: Bool
    private var log = DeliveryLog()
    private var names = ChannelNames()

    /// Attempts from before the start.
    private static let earlierMax = 10
    /// Of 200 deliveries, for one look: a user has 300 requests in 10 s.
    private static let pagesMax = 10

    init(session: CtlSession, hook: String, printsJSON: Bool) {
        self.session = session
        self.path = "/v1/webhooks/outgoing/\(APIClient.escape(hook))/deliveries?limit=200"
        self.printsJSON = printsJSON
    }

    /// - Throws: what a person must act on; a cluster that does not answer is asked again.
    mutating func run() async throws {
        var isFirst = true
        var isTroubled = false
        while true {
            do {
                let new = try await self.look(pagesMax: isFirst ? 1 : Self.pagesMax, isFirst: isFirst)
                for attempt in isFirst ? new.suffix(Self.earlierMax) : new[...] { try self.show(attempt) }
                isFirst = false
                isTroubled = false
            } catch let failure as ClientFailure where failure.isPassing {
                if !isTroubled { complain("(\(failure.description.visible); retrying)") }
                isTroubled = true
            }
            try await Task.sleep(for: .seconds(1))
        }
    }

    private mutating func look(pagesMax: Int, isFirst: Bool) async throws -> [AttemptReport] {
        var deliveries: [DeliveryReport] = []
        var cursor: String?
        var isWhole = false
        for _ in 0..<pagesMax where !isWhole {
            let query = cursor.map { "&cursor=\(APIClient.escape($0))" } ?? ""
            let page: DeliveryReport.Page = try await self.session.getRenewing(self.path + query)
            deliveries += page.items
            cursor = page.next
            isWhole = cursor == nil || deliveries.last.map { $0.time < self.log.floor } ?? true
        }
        // Before the log takes them: after a failure the next look must find them new.
        if !self.printsJSON {
            for channel in Set(deliveries.map(\.channelID)) { try await self.names.learn(channel, self.session) }
        }
        if !isWhole, !isFirst { complain("(too many attempts to follow; some are omitted)") }
        return self.log.take(deliveries, isWhole: isWhole)
    }

    private func show(_ attempt: AttemptReport) throws {
        var line: String
        if self.printsJSON {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
            line = String(decoding: try encoder.encode(attempt), as: UTF8.self)
        } else {
            let result = attempt.status.map(String.init) ?? attempt.error ?? "no response"
            let words = [
                LocalTime(attempt.at).time, attempt.state, result, attempt.event, self.names[attempt.channelID],
            ]
            line = words.joined(separator: "  ").visible
        }
        line += "\n"
        do {
            // Not by `print`, which keeps lines back where the output is a pipe.
            try FileHandle.standardOutput.write(contentsOf: Data(line.utf8))
        } catch {
            throw ClientFailure.file(path: "standard output", reason: String(describing: error))
        }
    }
}

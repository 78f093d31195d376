import ChatService
import Logging
import NIOCore
import NIOHTTP1

/// Reads the heads of pages on the web, within the same rule as webhooks: no private address, no name that changes its
/// meaning between the look-up and the connection. Many tasks may call it at once.
package final class LinkReader: LinkPreviews {
    /// Pages that are read at once; further ones wait.
    private static let readsMax = 8
    private static let redirectsMax = 4
    /// Most pages describe themselves well before this.
    private static let pageBytesMax = 512 << 10

    private let rule: AddressRule
    /// As `rule`, without the operator's exceptions.
    private let publicRule: AddressRule
    private let dialer: HookDialer
    private let timeout: TimeAmount
    private let memory = LinkMemory()
    private let slots = PostSlots(perKey: LinkReader.readsMax)
    private let logger: Logger

    package init(settings: HookSenderSettings, eventLoopGroup: any EventLoopGroup, logger: Logger) {
        self.rule = AddressRule(allowed: Set(settings.allowed), ports: settings.ports, allowsUnencrypted: true)
        self.publicRule = AddressRule(allowed: [], ports: settings.ports, allowsUnencrypted: true)
        self.dialer = HookDialer(settings: settings, group: eventLoopGroup)
        self.timeout = settings.timeout
        self.logger = logger
    }

    /// Nothing is read any more.
    package func shutdown() {
        self.slots.close()
        self.dialer.shutdown()
    }

    package func preview(of url: String, allowsPrivate: Bool) async -> LinkPreview? {
        guard let target = try? HookTarget(url) else { return nil }
        let isRestricted = !allowsPrivate && !self.rule.allowed.isEmpty
        let rule = isRestricted ? self.publicRule : self.rule
        // Separate cache entries: a public URL may redirect to a private address.
        return await self.memory.preview(of: isRestricted ? "public \(url)" : url) { await self.read(target, rule) }
    }

    private func read(_ target: HookTarget, _ rule: AddressRule) async -> LinkPreview? {
        // One line for all hosts: the bound is this node's.
        guard await self.slots.enter(Self.line) else { return nil }
        defer { self.slots.leave(Self.line) }
        do {
            return try await self.page(at: target, rule, deadline: .now() + self.timeout)
        } catch {
            self.logger.debug(
                "Could not fetch a link preview", metadata: ["host": "\(target.origin.host)", "reason": "\(error)"])
            return nil
        }
    }

    private static let line = "*"

    private func page(at target: HookTarget, _ rule: AddressRule, deadline: NIODeadline) async throws -> LinkPreview? {
        var target = target
        for _ in 0...Self.redirectsMax {
            let answer = try await self.answer(of: target, rule, deadline: deadline)
            if 300..<400 ~= answer.status {
                guard let location = answer.location else { return nil }
                target = try target.following(location)
                continue
            }
            guard 200..<300 ~= answer.status, let type = answer.contentType?.lowercased(),
                type.hasPrefix("text/html") || type.hasPrefix("application/xhtml+xml")
            else { return nil }
            return PageHead(reading: answer.body, contentType: type).preview(site: "\(target.origin.host)")
        }
        return nil
    }

    private func answer(of target: HookTarget, _ rule: AddressRule, deadline: NIODeadline) async throws -> HookAnswer {
        let channel = try await self.dialer.connect(target.origin, within: rule, deadline: deadline)
        defer { channel.close(promise: nil) }
        let headers = HTTPHeaders([
            ("Host", target.origin.authority), ("User-Agent", "Roost/1 (link preview)"),
            ("Accept", "text/html,application/xhtml+xml"), ("Accept-Encoding", "identity"), ("Connection", "close"),
        ])
        let promise = channel.eventLoop.makePromise(of: HookAnswer.self)
        let written = channel.eventLoop.makePromise(of: Void.self)
        written.futureResult.whenFailure { promise.fail($0) }
        let exchange = HookExchange(
            head: HTTPRequestHead(version: .http1_1, method: .GET, uri: target.path, headers: headers),
            body: ByteBuffer(), deadline: deadline, answer: promise, answerBytesMax: Self.pageBytesMax)
        channel.write(exchange, promise: written)
        return try await promise.futureResult.get()
    }
}

import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL

/// Looks a host up, asks the rule about its addresses, and connects one that passed.
package struct HookDialer: Sendable {
    /// So that a few names that nobody answers for do not hold up the others.
    private static let lookupThreads = 8

    private let settings: HookSenderSettings
    private let group: any EventLoopGroup
    private let tls: ClientTLS
    private let threads = NIOThreadPool(numberOfThreads: Self.lookupThreads)

    package init(settings: HookSenderSettings, group: any EventLoopGroup) {
        self.settings = settings
        self.group = group
        self.tls = ClientTLS(settings)
        self.threads.start()
    }

    /// Does not wait for searches that the system has not ended.
    package func shutdown() { self.threads.shutdownGracefully { _ in } }

    /// One GET on a connection of its own. Keeps the first `bytesMax` bytes of the body, and follows no redirect.
    package func get(
        _ target: HookTarget, headers: [(String, String)], within rule: AddressRule, deadline: NIODeadline,
        bytesMax: Int
    ) async throws -> HookAnswer {
        let channel = try await self.connect(target.origin, within: rule, deadline: deadline)
        defer { channel.close(promise: nil) }
        let headers = HTTPHeaders([("Host", target.authority)] + headers + [("Connection", "close")])
        let promise = channel.eventLoop.makePromise(of: HookAnswer.self)
        let written = channel.eventLoop.makePromise(of: Void.self)
        written.futureResult.whenFailure { promise.fail($0) }
        let exchange = HookExchange(
            head: HTTPRequestHead(version: .http1_1, method: .GET, uri: target.path, headers: headers),
            body: ByteBuffer(), deadline: deadline, answer: promise, answerBytesMax: bytesMax)
        channel.write(exchange, promise: written)
        return try await promise.futureResult.get()
    }

    func connect(_ origin: HookTarget.Origin, within rule: AddressRule, deadline: NIODeadline) async throws
        -> any Channel
    {
        let found = try await self.addresses(of: origin.host, deadline: deadline)
        let allowed = found.filter { rule.refusal(of: $0, for: origin) == nil }
        if allowed.isEmpty, let refused = found.first.flatMap({ rule.refusal(of: $0, for: origin) }) { throw refused }
        var failure: any Error = HookFailure("Host \(origin.host) not found.")
        for (index, address) in allowed.enumerated() {
            // One that does not answer leaves time for the others.
            let time = (deadline - .now()).nanoseconds / Int64(allowed.count - index)
            guard time > 0 else { throw HookFailure.timeout(self.settings.timeout) }
            do {
                return try await self.connect(address, origin, within: .nanoseconds(time))
            } catch ChannelError.connectTimeout {
                failure = HookFailure.timeout(self.settings.timeout)
            } catch {
                failure = error
            }
        }
        throw failure
    }

    private func connect(_ address: IPAddress, _ origin: HookTarget.Origin, within time: TimeAmount) async throws
        -> any Channel
    {
        let tls = origin.isEncrypted ? try await self.tls.context(making: self.threads) : nil
        let (settings, loop) = (self.settings, self.group.next())
        // Until the receiver's certificate has been accepted: a post that is written before would fail without its reason.
        let opened = loop.makePromise(of: Void.self)
        let timer = loop.scheduleTask(in: time) { opened.fail(ChannelError.connectTimeout(time)) }
        defer { timer.cancel() }
        let bootstrap = ClientBootstrap(group: loop).connectTimeout(time)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let tls {
                        // Without a name the certificate must be for the address.
                        let name: String? = if case .name(let name) = origin.host { name } else { nil }
                        try pipeline.addHandler(NIOSSLClientHandler(context: tls, serverHostname: name))
                    }
                    var limits = NIOHTTPDecoderLimitConfiguration()
                    limits.maxHeaderFieldSize = 16_384
                    limits.maxHeaderListSize = 65_536
                    limits.maxHeaderFieldCount = 128
                    try pipeline.addHandlers([
                        HTTPRequestEncoder(),
                        ByteToMessageHandler(HTTPResponseDecoder(limitConfiguration: limits)),
                        NIOHTTPRequestHeadersValidator(),
                        HookConnectionHandler(
                            host: origin.host, settings: settings, isEncrypted: origin.isEncrypted, opened: opened),
                    ])
                }
            }
        do {
            let target = try SocketAddress(packedIPAddress: ByteBuffer(bytes: address.bytes), port: Int(origin.port))
            let channel = try await bootstrap.connect(to: target).get()
            do {
                try await opened.futureResult.get()
            } catch {
                channel.close(promise: nil)
                throw error
            }
            return channel
        } catch {
            opened.fail(error)
            throw error
        }
    }

    private func addresses(of host: HookTarget.Host, deadline: NIODeadline) async throws -> [IPAddress] {
        let name: String
        switch host {
        case .address(let address): return [address]
        case .name(let text): name = text
        }
        let loop = self.group.next()
        let promise = loop.makePromise(of: [IPAddress].self)
        // The system's search can not be stopped, so the post goes on without it when its time is over.
        let search = Task {
            do {
                promise.succeed(try await self.search(name))
            } catch {
                promise.fail(error)
            }
        }
        let timer = loop.scheduleTask(deadline: deadline) {
            promise.fail(HookFailure.timeout(self.settings.timeout))
            search.cancel()
        }
        defer { timer.cancel() }
        return try await promise.futureResult.get()
    }

    private func search(_ name: String) async throws -> [IPAddress] {
        if let lookup = self.settings.lookup { return try await lookup(name) }
        return try await self.threads.runIfActive { try SystemLookup.addresses(of: name) }
    }
}

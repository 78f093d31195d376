import ClusterModel
import NIOCore
import NIOPosix

@testable import FileInspection

extension ScannerAddress {
    static func host(_ server: any Channel) -> ScannerAddress {
        .host(PeerAddress(host: "127.0.0.1", port: UInt16(server.localAddress?.port ?? 0)))
    }
}

/// A clamd for tests: speaks INSTREAM as the real one does, at a socket of its own.
final class MockScanner: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    enum Behaviour {
        /// Finds this text; takes at most so many bytes.
        case finds(String, bytesMax: Int)
        case answers(String)
        /// The same, but only for files with this text.
        case fails(String, at: String)
        case isSilent
        case hangsUp
    }

    private let behaviour: Behaviour
    private var received = ByteBuffer()
    private var content = ByteBuffer()
    private var hasCommand = false

    init(_ behaviour: Behaviour) { self.behaviour = behaviour }

    /// Calls `body` with its address, and closes it after that.
    static func with<Value>(
        _ behaviour: Behaviour, at path: String? = nil, _ body: (any Channel) async throws -> Value
    ) async throws -> Value {
        let bootstrap = ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(MockScanner(behaviour))
                }
            }
        let server =
            if let path {
                try await bootstrap.bind(unixDomainSocketPath: path).get()
            } else {
                try await bootstrap.bind(host: "127.0.0.1", port: 0).get()
            }
        do {
            let value = try await body(server)
            try await server.close()
            return value
        } catch {
            try await server.close()
            throw error
        }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .hangsUp = self.behaviour { return context.close(promise: nil) }
        self.received.writeImmutableBuffer(self.unwrapInboundIn(data))
        if !self.hasCommand {
            guard let command = self.received.readString(length: 10) else { return }
            guard command == "zINSTREAM\0" else { return self.answer("UNKNOWN COMMAND", context) }
            self.hasCommand = true
        }
        while let length = self.received.getInteger(at: self.received.readerIndex, as: UInt32.self) {
            if case .finds(_, let bytesMax) = self.behaviour, self.content.readableBytes + Int(length) > bytesMax {
                return self.answer("INSTREAM size limit exceeded. ERROR", context)
            }
            guard self.received.readableBytes >= 4 + Int(length) else { return }
            self.received.moveReaderIndex(forwardBy: 4)
            guard length > 0 else { return self.finish(context) }
            self.content.writeImmutableBuffer(self.received.readSlice(length: Int(length)) ?? ByteBuffer())
        }
    }

    private func finish(_ context: ChannelHandlerContext) {
        switch self.behaviour {
        case .finds(let text, _):
            let isFound = String(buffer: self.content).contains(text)
            self.answer(isFound ? "stream: Test.Found-1 FOUND" : "stream: OK", context)
        case .answers(let text): self.answer(text, context)
        case .fails(let answer, let text):
            self.answer(String(buffer: self.content).contains(text) ? answer : "stream: OK", context)
        case .isSilent, .hangsUp: break
        }
    }

    private func answer(_ text: String, _ context: ChannelHandlerContext) {
        context.writeAndFlush(NIOAny(ByteBuffer(string: text + "\0")), promise: nil)
        context.close(promise: nil)
    }
}

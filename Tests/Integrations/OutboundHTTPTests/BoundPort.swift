import Glibc
import NIOCore

/// A port of loopback that is taken and does not listen: whoever connects is refused.
struct BoundPort {
    let number: UInt16
    private let socket: CInt

    init() throws {
        self.socket = Glibc.socket(AF_INET, CInt(SOCK_STREAM.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let socket = self.socket
        let isBound = withUnsafeMutableBytes(of: &address) { bytes in
            guard let pointer = bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self) else { return false }
            return bind(socket, pointer, size) == 0 && getsockname(socket, pointer, &size) == 0
        }
        guard isBound else { throw IOError(errnoCode: errno, reason: "bind") }
        self.number = UInt16(bigEndian: address.sin_port)
    }

    func close() { Glibc.close(self.socket) }
}

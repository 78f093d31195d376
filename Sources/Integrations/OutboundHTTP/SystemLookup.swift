import Glibc

enum SystemLookup {
    private static let addressesMax = 8

    /// Blocks until the system has an answer.
    static func addresses(of name: String) throws(HookFailure) -> [IPAddress] {
        var hints = addrinfo()
        hints.ai_socktype = CInt(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let code = getaddrinfo(name, nil, &hints, &list)
        defer { if list != nil { freeaddrinfo(list) } }
        switch code {
        case 0: break
        case EAI_NONAME: throw HookFailure("Host \(name) not found.")
        default: throw HookFailure("The DNS lookup of \(name) failed.")
        }
        var addresses: [IPAddress] = []
        var next = list
        while let entry = next, addresses.count < Self.addressesMax {
            if let address = Self.address(entry.pointee) { addresses.append(address) }
            next = entry.pointee.ai_next
        }
        return addresses
    }

    private static func address(_ entry: addrinfo) -> IPAddress? {
        guard let address = UnsafeRawPointer(entry.ai_addr) else { return nil }
        // By the places of `sin_addr` and `sin6_addr`: which module declares them differs between debug and release builds.
        switch entry.ai_family {
        case AF_INET: return .v4(UInt32(bigEndian: address.loadUnaligned(fromByteOffset: 4, as: UInt32.self)))
        case AF_INET6: return .v6(UInt128(bigEndian: address.loadUnaligned(fromByteOffset: 8, as: UInt128.self)))
        default: return nil
        }
    }
}

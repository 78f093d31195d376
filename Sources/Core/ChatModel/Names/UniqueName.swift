import ClusterModel

package enum NameKind: UInt16, Sendable, Hashable {
    case user = 1
    case channel = 2
}

/// A name that the directory keeps unique. `name` is the folded form.
package struct UniqueName: Hashable, Sendable {
    package let kind: NameKind
    package let name: String

    package init(kind: NameKind, name: String) {
        self.kind = kind
        self.name = name
    }
}

package enum NameOwner: Hashable, Sendable {
    case user(UserID)
    case channel(ChannelID)
}

extension NameOwner {
    package var nameKind: NameKind {
        switch self {
        case .user: .user
        case .channel: .channel
        }
    }
}

extension NameKind: ByteCoded { package static var wireName: StaticStringName { "NameKind" } }

extension UniqueName: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.kind)
        writer.write(self.name)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(kind: try reader.read(), name: try reader.read(String.self, max: WireLimits.name))
    }
}

extension NameOwner: Wire {
    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .user(let user):
            writer.write(NameKind.user)
            writer.write(user)
        case .channel(let channel):
            writer.write(NameKind.channel)
            writer.write(channel)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.read(NameKind.self) {
        case .user: self = .user(try reader.read())
        case .channel: self = .channel(try reader.read())
        }
    }
}

import ClusterModel

/// What the erasure of a person does with their messages, files and reactions.
package enum ErasedMessages: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
    case keep = 1
    case delete = 2

    package static var wireName: StaticStringName { "ErasedMessages" }

    package var name: String {
        switch self {
        case .keep: "keep"
        case .delete: "delete"
        }
    }
}

/// What the directory has decided about an erased person, on its way to their shard and from there to all others.
package struct ErasureOrder: Hashable, Sendable {
    /// Of one effect.
    package static let channelsMax = 1_000

    package let user: UserID
    package let messages: ErasedMessages
    /// An import may have brought their reactions into channels that they were never in.
    package let wasImported: Bool

    package init(_ user: UserID, messages: ErasedMessages, wasImported: Bool) {
        self.user = user
        self.messages = messages
        self.wasImported = wasImported
    }
}

extension ErasureOrder: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.messages)
        writer.write(self.wasImported)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), messages: try reader.read(), wasImported: try reader.read())
    }
}

/// An erased account, for a shard that may have lost its erasure.
package struct ErasedAccount: Hashable, Sendable {
    package let order: ErasureOrder
    package let username: String

    package init(_ order: ErasureOrder, username: String) {
        self.order = order
        self.username = username
    }
}

extension ErasedAccount: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.order)
        writer.write(self.username)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), username: try reader.read(String.self, max: WireLimits.name))
    }
}

package struct ErasureProgress: Hashable, Extensible {
    package let messages: ErasedMessages
    package var channelsLeft: UInt64
    /// The person's conversations that a hold covers.
    package var heldChannels: UInt64
    /// The conversations whose damaged history may still hold something of the person. Nil if there are none.
    package var incompleteChannels: UInt64?

    package static let taggedFields: [TaggedField<Self>] = [TaggedField(1, \.incompleteChannels, since: .sixth)]

    package init(_ messages: ErasedMessages, channelsLeft: UInt64, heldChannels: UInt64) {
        self.messages = messages
        self.channelsLeft = channelsLeft
        self.heldChannels = heldChannels
    }
}

extension ErasureProgress: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.messages)
        writer.writeVariable(self.channelsLeft)
        writer.write(fieldsOf: self, beforeVariable: self.heldChannels)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        let (messages, channelsLeft): (ErasedMessages, UInt64) = (try reader.read(), try reader.readVariable())
        let fields: EncodedFields = try reader.readFields()
        self.init(messages, channelsLeft: channelsLeft, heldChannels: try reader.readVariable())
        try fields.assign(to: &self)
    }
}

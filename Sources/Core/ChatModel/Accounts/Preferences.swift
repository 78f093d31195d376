import ClusterModel

/// How a user wants clients to look and behave. Since data version 5.
package struct Preferences: Hashable, Sendable {
    package enum Clock: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
        /// As the user's language has it.
        case automatic = 1
        case twelveHours = 2
        case twentyFourHours = 3

        package static var wireName: StaticStringName { "Clock" }

        package var name: String {
            switch self {
            case .automatic: "auto"
            case .twelveHours: "12"
            case .twentyFourHours: "24"
            }
        }
    }

    package enum Enter: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
        case send = 1
        case newline = 2

        package static var wireName: StaticStringName { "Enter" }
        package var name: String { self == .send ? "send" : "newline" }
    }

    package enum Density: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
        case comfortable = 1
        case compact = 2

        package static var wireName: StaticStringName { "Density" }
        package var name: String { self == .comfortable ? "comfortable" : "compact" }
    }

    package var clock = Clock.automatic
    package var enter = Enter.send
    package var density = Density.comfortable
    /// Whether the user shares read markers of direct conversations with others who share theirs.
    package var sharesSeen = false

    package init() {}
}

extension Preferences: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.clock)
        writer.write(self.enter)
        writer.write(self.density)
        writer.write(self.sharesSeen)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.clock = try reader.read()
        self.enter = try reader.read()
        self.density = try reader.read()
        self.sharesSeen = try reader.read()
    }
}

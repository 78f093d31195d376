import ClusterModel

extension IdentityKey: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.provider)
        writer.write(self.subject)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            provider: try reader.read(String.self, max: Self.providerBytesMax),
            subject: try reader.readBytes(max: Self.subjectBytesMax))
    }
}

extension LinkedIdentity: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.key)
        writer.write(self.linkedAt)
        writer.write(self.hasDeactivated)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), linkedAt: try reader.read())
        self.hasDeactivated = try reader.read()
    }
}

extension AccountIdentities: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.identities)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), try reader.readArray(bytesEach: 4))
    }
}

extension AccountManager: Wire {
    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .provider(let name):
            writer.write(tag: 1)
            writer.write(name)
        case .scim: writer.write(tag: 2)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 1: self = .provider(try reader.read(String.self, max: IdentityKey.providerBytesMax))
        case 2: self = .scim
        default: throw .invalid("account manager")
        }
    }
}

extension ProviderSession: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.session)
        writer.write(self.handles)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), handles: try reader.readArray(bytesEach: 32))
    }
}

extension AcceptedFlow: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.ticket)
        writer.write(self.expiresAt)
        writer.write(self.session)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), ticket: try reader.read(), expiresAt: try reader.read())
        self.session = try reader.readOptional()
    }
}

extension SignOnState: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.flows)
        writer.write(self.flowsForgottenThrough)
        writer.write(self.sessions)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init()
        self.flows = try reader.readArray(bytesEach: 40)
        self.flowsForgottenThrough = try reader.read()
        self.sessions = try reader.readArray(bytesEach: 17)
    }
}

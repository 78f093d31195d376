import ClusterModel

/// A TLS certificate that the cluster obtains by ACME, and what its nodes need in order to act as one client.
package struct ManagedCertificate: Hashable, Sendable {
    package struct Issued: Hashable, Sendable {
        /// PEM, the server's certificate first.
        package let chain: String
        /// A raw P-256 private key, like the other keys here.
        package let key: [UInt8]
        package let notBefore: Timestamp
        package let notAfter: Timestamp

        package init(chain: String, key: [UInt8], notBefore: Timestamp, notAfter: Timestamp) {
            self.chain = chain
            self.key = key
            self.notBefore = notBefore
            self.notAfter = notAfter
        }
    }

    /// An open order. The next attempt resumes it, so a crash does not waste a certificate.
    package struct Order: Hashable, Sendable {
        package let url: String
        package let key: [UInt8]
        /// The responses to its HTTP challenges, each `TOKEN.THUMBPRINT`.
        package var responses: [String]

        package init(url: String, key: [UInt8], responses: [String] = []) {
            self.url = url
            self.key = key
            self.responses = responses
        }
    }

    /// The latest attempt to get a certificate.
    package struct Attempt: Hashable, Sendable {
        package enum Outcome: UInt16, Hashable, Sendable, CaseIterable, ByteCoded {
            case running = 1
            case succeeded = 2
            case failed = 3
            /// The certificate authority has said how long to wait.
            case rateLimited = 4

            package static var wireName: StaticStringName { "AttemptOutcome" }
        }

        package let node: NodeID
        /// Attempts since the last success, including this one. It decides the length of the pause.
        package var count: UInt64
        package var outcome: Outcome
        /// No node starts the next attempt before this time.
        package var retryAt: Timestamp
        package var error: String

        package init(node: NodeID, count: UInt64, outcome: Outcome, retryAt: Timestamp, error: String = "") {
            self.node = node
            self.count = count
            self.outcome = outcome
            self.retryAt = retryAt
            self.error = error
        }
    }

    package static let countMax = 64
    package static let domainsMax = 20
    package static let chainBytesMax = 32 << 10
    package static let textBytesMax = 2_048
    package static let keyBytes = 32

    /// Derived from the certificate authority and the domains. Nodes with different options therefore keep separate
    /// certificates, instead of replacing each other's.
    package let id: UInt64
    /// 0 until it is stored. Each change adds one.
    package var version: UInt64 = 0
    /// Empty until an attempt makes one.
    package var accountKey: [UInt8] = []
    package var issued: Issued?
    package var order: Order?
    package var attempt: Attempt?

    package init(id: UInt64) { self.id = id }

    package var isWellFormed: Bool {
        let texts = [self.order?.url ?? "", self.attempt?.error ?? ""] + (self.order?.responses ?? [])
        let keys = [self.accountKey, self.issued?.key ?? [], self.order?.key ?? []]
        return texts.allSatisfy { $0.utf8.count <= Self.textBytesMax } && keys.allSatisfy { $0.count <= Self.keyBytes }
            && self.issued?.chain.utf8.count ?? 0 <= Self.chainBytesMax
            && self.order?.responses.count ?? 0 <= Self.domainsMax
    }
}

extension ManagedCertificate: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.writeVariable(self.version)
        writer.write(self.accountKey)
        writer.write(self.issued)
        writer.write(self.order)
        writer.write(self.attempt)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(id: try reader.read())
        self.version = try reader.readVariable()
        self.accountKey = try reader.readBytes(max: Self.keyBytes)
        self.issued = try reader.readOptional()
        self.order = try reader.readOptional()
        self.attempt = try reader.readOptional()
    }
}

extension ManagedCertificate.Issued: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.chain)
        writer.write(self.key)
        writer.write(self.notBefore)
        writer.write(self.notAfter)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            chain: try reader.read(max: ManagedCertificate.chainBytesMax),
            key: try reader.readBytes(max: ManagedCertificate.keyBytes), notBefore: try reader.read(),
            notAfter: try reader.read())
    }
}

extension ManagedCertificate.Order: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.url)
        writer.write(self.key)
        writer.writeCount(self.responses.count)
        for response in self.responses { writer.write(response) }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            url: try reader.read(max: ManagedCertificate.textBytesMax),
            key: try reader.readBytes(max: ManagedCertificate.keyBytes))
        for _ in 0..<(try reader.readCount(max: ManagedCertificate.domainsMax)) {
            self.responses.append(try reader.read(max: ManagedCertificate.textBytesMax))
        }
    }
}

extension ManagedCertificate.Attempt: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.node)
        writer.writeVariable(self.count)
        writer.write(self.outcome)
        writer.write(self.retryAt)
        writer.write(self.error)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            node: try reader.read(), count: try reader.readVariable(), outcome: try reader.read(),
            retryAt: try reader.read(), error: try reader.read(max: ManagedCertificate.textBytesMax))
    }
}

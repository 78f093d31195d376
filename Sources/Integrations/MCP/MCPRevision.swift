import ClusterModel
import JSON

/// The headers that repeat parts of a request's body, so that a proxy can route it.
package struct MCPHeaders: Sendable {
    let version: String?
    let method: String?
    let name: String?

    /// - Parameter value: of the header with this name in lower case.
    package init(_ value: (String) -> String?) {
        (self.version, self.method) = (value("mcp-protocol-version"), value("mcp-method"))
        self.name = value("mcp-name").flatMap { name in
            guard name.hasPrefix("=?base64?"), name.hasSuffix("?=") else { return name }
            let encoded = name.utf8.dropFirst("=?base64?".utf8.count).dropLast(2).prefix { $0 != UInt8(ascii: "=") }
            return Base64.decode(encoded, .standard).map { String(decoding: $0, as: UTF8.self) }
        }
    }
}

/// Which kind of protocol version a request has. The tools are the same in all of them.
enum MCPRevision {
    /// A client begins with `initialize`.
    case handshake
    /// Each request names its version in `_meta`.
    case stateless

    static let statelessVersion = "2026-07-28"
    /// Newest first.
    static let handshakeVersions = ["2025-11-25", "2025-06-18", Self.batchVersion]
    /// The only one with batches, and the one that a request without the header has.
    static let batchVersion = "2025-03-26"
    static let versions = [Self.statelessVersion] + Self.handshakeVersions
    static let metaPrefix = "io.modelcontextprotocol/"

    init(of method: String, _ parameters: JSONObject, _ headers: MCPHeaders) throws(RPCError) {
        let meta = parameters["_meta"]?.asObject
        let named = meta?[Self.metaPrefix + "protocolVersion"]
        let version = named?.asString ?? headers.version ?? Self.batchVersion
        if method == "initialize"
            || method != "server/discover" && Self.handshakeVersions.contains(version)
                && headers.version ?? version == version
        {
            self = .handshake
            return
        }
        guard named == nil || named?.asString == headers.version else { throw .mismatch("MCP-Protocol-Version") }
        guard Self.versions.contains(version) else {
            let data = JSONObject([
                .init(name: "supported", value: .array(Self.versions.map { .string($0) })),
                .init(name: "requested", value: .string(version)),
            ])
            let supported = Self.versions.joined(separator: ", ")
            throw RPCError(
                .unsupportedVersion, "Unsupported protocol version. Roost supports \(supported).", data: data)
        }
        guard named?.asString == Self.statelessVersion, meta?[Self.metaPrefix + "clientCapabilities"] != nil else {
            throw RPCError(
                .invalidParameters,
                "params._meta needs \(Self.metaPrefix)protocolVersion with \(Self.statelessVersion), "
                    + "and \(Self.metaPrefix)clientCapabilities.")
        }
        guard headers.method == method else { throw .mismatch("Mcp-Method") }
        if method == "tools/call", let name = parameters["name"]?.asString, name != headers.name {
            throw .mismatch("Mcp-Name")
        }
        self = .stateless
    }
}

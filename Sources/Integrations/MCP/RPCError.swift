import JSON

/// An error of JSON-RPC or of the protocol. A tool's refusal is none.
struct RPCError: Error {
    enum Code: Int {
        case parseError = -32_700
        case invalidRequest = -32_600
        case methodNotFound = -32_601
        case invalidParameters = -32_602
        case internalError = -32_603
        case headerMismatch = -32_020
        case unsupportedVersion = -32_022
    }

    let code: Code
    private let message: String
    private let data: JSONObject?

    init(_ code: Code, _ message: String, data: JSONObject? = nil) {
        self.code = code
        self.message = message
        self.data = data
    }

    static func mismatch(_ header: String) -> RPCError {
        RPCError(.headerMismatch, "The header \(header) is missing, or does not match the body.")
    }

    func response(to id: JSONValue, status: Int) -> MCPServer.Response {
        MCPServer.Response(status: status, to: id) { writer in
            writer.key("error")
            writer.beginObject()
            writer.field("code", self.code.rawValue)
            writer.field("message", self.message)
            if let data = self.data {
                writer.key("data")
                writer.value(.object(data))
            }
            writer.endObject()
        }
    }
}

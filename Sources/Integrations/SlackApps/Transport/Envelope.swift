import ChatModel
import ClientProtocol
import ClusterModel
import FoundationEssentials
import JSON

/// A payload as a Socket Mode frame.
struct Envelope: Sendable, Equatable {
    let id: String
    let frame: [UInt8]

    init(id: String, frame: [UInt8]) {
        self.id = id
        self.frame = frame
    }

    init(_ payload: AppPayload) {
        let id = UUID().uuidString.lowercased()
        self.id = id
        self.frame = JSONWriter.object { writer in
            writer.field("envelope_id", id)
            writer.key("payload")
            switch payload {
            case .event(let json, let retry):
                writer.encoded(json)
                writer.field("type", "events_api")
                writer.field("accepts_response_payload", false)
                writer.field("retry_attempt", retry?.number ?? 0)
                writer.field("retry_reason", retry.map { $0.reason == "http_timeout" ? "timeout" : $0.reason } ?? "")
            case .command(let fields):
                writer.value(
                    JSONValue.object(JSONObject(fields.map { .init(name: $0.name, value: .string($0.value)) })))
                writer.field("type", "slash_commands")
                writer.field("accepts_response_payload", true)
            case .interaction(let json), .suggestion(let json):
                writer.encoded(json)
                writer.field("type", "interactive")
                writer.field("accepts_response_payload", true)
            }
        }
    }
}

/// The frames of Socket Mode that carry no payload.
enum ControlFrame {
    enum DisconnectReason: String {
        /// The client should connect again.
        case refreshRequested = "refresh_requested"
        case linkDisabled = "link_disabled"
        case tooManyConnections = "too_many_websockets"
    }

    static func hello(to app: String, connections: Int, node: NodeID) -> [UInt8] {
        JSONWriter.object { writer in
            writer.field("type", "hello")
            writer.field("num_connections", connections)
            Self.debugInfo(node, &writer)
            writer.key("connection_info")
            writer.beginObject()
            writer.field("app_id", app)
            writer.endObject()
        }
    }

    static func disconnect(_ reason: DisconnectReason, node: NodeID) -> [UInt8] {
        JSONWriter.object { writer in
            writer.field("type", "disconnect")
            writer.field("reason", reason.rawValue)
            Self.debugInfo(node, &writer)
        }
    }

    private static func debugInfo(_ node: NodeID, _ writer: inout JSONWriter) {
        writer.key("debug_info")
        writer.beginObject()
        writer.field("host", node.short)
        writer.endObject()
    }
}

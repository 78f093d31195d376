import ChatModel
import ClientProtocol

/// What the contract says of a route beside its method, path and access.
package struct RouteDoc: Sendable, Hashable {
    /// What the routes are grouped under, in the order of the document.
    package enum Tag: String, Sendable, Hashable, CaseIterable {
        case sessions = "Sessions"
        case people = "People"
        case own = "Account"
        case channels = "Channels"
        case messages = "Messages"
        case threads = "Threads"
        case calls = "Calls"
        case files = "Files"
        case search = "Search"
        case webhooks = "Webhooks"
        case bots = "Bots"
        case administration = "Administration"
        case cluster = "Cluster"
        case node = "Node"
    }

    package struct Parameter: Sendable, Hashable {
        package enum Place: String, Sendable, Hashable {
            case path
            case query
            case header
        }
        package let name: String
        package let place: Place
        package let schema: Schema
        package let isRequired: Bool
        package let summary: String
        /// A well-formed value for the tests that call every route. It is not in the document.
        package var example: String?
    }

    package struct Body: Sendable, Hashable {
        package let schema: Schema
        /// False where no body at all is an empty object.
        package let isRequired: Bool
        /// Whether it may also come as a form.
        package let isForm: Bool

        package init(schema: Schema, isRequired: Bool, isForm: Bool) {
            self.schema = schema
            self.isRequired = isRequired
            self.isForm = isForm
        }
    }

    package struct Answer: Sendable, Hashable {
        package let status: Int
        package let summary: String
        /// nil for an answer without a body.
        package let schema: Schema?
        package let contentType: String

        package init(status: Int, summary: String, schema: Schema?, contentType: String) {
            self.status = status
            self.summary = summary
            self.schema = schema
            self.contentType = contentType
        }
    }

    /// Unique among all routes.
    package let operation: String
    package let tag: Tag
    /// One short sentence.
    package let summary: String
    package let parameters: [Parameter]
    package let body: Body?
    /// Those that say yes.
    package let answers: [Answer]
    /// What this route refuses with, beside what its kind refuses with anyway (`RouteOperation.refusals`).
    package let refusals: [ProblemCode]
    package let details: ProblemDetails
    /// What a caller must know besides the summary and the fields, in Markdown. The manual's reference shows it, and
    /// makes a table of a list whose items start with code and a colon.
    package let description: String?

    package init(
        _ operation: String, _ tag: Tag, _ summary: String, _ parameters: [Parameter] = [], body: Body? = nil,
        answers: [Answer], refusals: [ProblemCode] = [], details: ProblemDetails = ProblemDetails(),
        description: String? = nil
    ) {
        self.operation = operation
        self.tag = tag
        self.summary = summary
        self.parameters = parameters
        self.body = body
        self.answers = answers
        self.refusals = refusals
        self.details = details
        self.description = description
    }
}

extension RouteDoc.Body {
    package static func json(_ fields: [Schema.Field]) -> Self {
        .init(schema: .object(fields), isRequired: true, isForm: false)
    }
    package static func json(_ schema: Schema) -> Self { .init(schema: schema, isRequired: true, isForm: false) }
    package static func optional(_ fields: [Schema.Field]) -> Self {
        .init(schema: .object(fields), isRequired: false, isForm: false)
    }
    package static func jsonOrForm(_ fields: [Schema.Field]) -> Self {
        .init(schema: .object(fields), isRequired: true, isForm: true)
    }
}

extension RouteDoc.Answer {
    package static func json(_ status: Int, _ schema: Schema, _ summary: String) -> Self {
        .init(status: status, summary: summary, schema: schema, contentType: "application/json")
    }
    package static func ok(_ schema: Schema, _ summary: String = "Success.") -> Self {
        .json(200, schema, summary)
    }
    package static func created(_ schema: Schema, _ summary: String = "Created.") -> Self {
        .json(201, schema, summary)
    }
    package static func accepted(_ schema: Schema) -> Self {
        .json(202, schema, "Stored on a majority of replicas. The event is delivered asynchronously.")
    }
    package static let noContent = Self(status: 204, summary: "Success, with no content.", schema: nil, contentType: "")
}

extension RouteDoc.Parameter {
    /// - Parameter example: needed only if the value has a format that `schema` does not give.
    package static func path(_ name: String, _ schema: Schema, _ summary: String, example: String? = nil) -> Self {
        .init(name: name, place: .path, schema: schema, isRequired: true, summary: summary, example: example)
    }
    package static func query(_ name: String, _ schema: Schema, _ summary: String) -> Self {
        .init(name: name, place: .query, schema: schema, isRequired: false, summary: summary)
    }
    package static func header(_ name: String, _ schema: Schema, _ summary: String) -> Self {
        .init(name: name, place: .header, schema: schema, isRequired: false, summary: summary)
    }
    package static func required(_ name: String, _ schema: Schema, _ summary: String) -> Self {
        .init(name: name, place: .query, schema: schema, isRequired: true, summary: summary)
    }

    package static let channel = Self.path("id", .id(ChannelID.self), "The channel.")
    package static let message = Self.path("id", .messageID, "The message.")
    package static let user = Self.path("id", .id(UserID.self), "The user.")

    package static let limit = Self.query(
        "limit", .integer(Int64(RestCall.limitRange.lowerBound)...Int64(RestCall.limitRange.upperBound)),
        "The maximum number of items per page. Default: \(RestCall.limitDefault).")
    package static let cursor = Self.query(
        "cursor", .text, "The `next_cursor` from the previous page of the same list.")
    package static let consistency = Self.query(
        "consistency", .text,
        """
        Set to `local` to read from this node's replicas, which may be stale. The response then has \
        `Roost-Consistency: local`. By default, reads are linearizable.
        """
    )

    /// Of lists that have pages.
    package static let page = [Self.limit, .cursor, .consistency]
}

import ChatModel
import ClientProtocol
import ClusterModel
import JSON

/// The body of a request that creates or changes a legal hold.
struct HoldRequest {
    let name: String?
    let scope: HoldScope

    /// - Parameter hold: the one that it changes; nil for a new one, which then has a name and a scope.
    init(_ object: JSONObject, changing hold: Hold?) throws(Problem) {
        var fields = FieldReader(object)
        self.name = hold == nil ? fields.string("name", .displayName) : fields.optionalString("name", .displayName)
        let everything = fields.optionalFlag("everything")
        let publicChannels = fields.optionalFlag("public_channels")
        self.scope = HoldScope(
            users: Self.ids("user_ids", &fields), channels: Self.ids("channel_ids", &fields),
            coversEverything: everything ?? false, coversPublicChannels: publicChannels ?? false)
        if everything == false, hold?.scope.coversEverything == true { fields.refuse("everything", Self.onlyGrows) }
        if publicChannels == false, hold?.scope.coversPublicChannels == true {
            fields.refuse("public_channels", Self.onlyGrows)
        }
        if let problem = fields.problem { throw problem }
        if hold == nil, self.scope.isEmpty {
            throw Problem([
                FieldError(
                    field: "user_ids",
                    .requiresField("must name someone, unless 'channel_ids' or 'everything' is given"))
            ])
        }
        // A change that adds nothing was most likely meant to take something out.
        if self.name == nil, self.scope == HoldScope() {
            throw Problem([FieldError(field: object["channel_ids"] == nil ? "user_ids" : "channel_ids", Self.onlyGrows)]
            )
        }
    }

    private static let onlyGrows = Violation.notAllowedValue("can only add to the hold; release it to keep less")

    private static func ids<ID: PrefixedID>(_ field: String, _ fields: inout FieldReader) -> [ID] {
        let texts = fields.optionalStrings(field) ?? []
        guard texts.count <= HoldScope.namedMax else {
            fields.refuse(field, .tooMany(max: HoldScope.namedMax, "ids"))
            return []
        }
        let ids = texts.compactMap { ID($0) }
        if ids.count < texts.count { fields.refuse(field, .wrongItemType("ids that begin with \(ID.prefix)")) }
        return ids
    }
}

import ChatMachine
import ChatModel
import ClientProtocol
import ClusterModel
import JSON
import RouteKit
import UseCases

// The bodies of the import routes, except for messages.

enum ImportLimits {
    static let usersMax = 500
    static let messagesMax = 1_000
    static let membersMax = 1_000
    static let amendmentsMax = 100
    static let partCounts: ClosedRange<Int64> = 1...100_000
    static let keyBytesMax = 512
    static let requestsAtOnce = 8
    /// Through the year 2099, well within what the search index can order.
    static let times: ClosedRange<Int64> = 0...4_102_444_800_000
    /// A batch has many small values, and only the size of the body bounds it.
    static let json = JSONLimits(depthMax: JSONLimits.standard.depthMax, valuesMax: RestBody.bytesMax / 2)
}

extension FieldReader {
    mutating func objects(_ field: String, countMax: Int) -> [JSONObject] {
        guard let items = self.object[field]?.asArray, items.count <= countMax,
            case let objects = items.compactMap(\.asObject), objects.count == items.count
        else {
            self.refuse(field, .invalidList(max: countMax, "objects"))
            return []
        }
        return objects
    }

    mutating func importKey() -> String? {
        guard let key = self.string("key") else { return nil }
        if key.fits(1...ImportLimits.keyBytesMax) { return key }
        self.refuse("key", .length(key.utf8.count, outside: 1...ImportLimits.keyBytesMax, .bytes))
        return nil
    }

    func has(_ field: String) -> Bool { (self.object[field] ?? .null) != .null }

    mutating func milliseconds(_ field: String) -> Timestamp? {
        self.requiredInteger(field, in: ImportLimits.times).map { Timestamp(milliseconds: $0) }
    }

    mutating func optionalMilliseconds(_ field: String) -> Timestamp? {
        self.has(field) ? self.milliseconds(field) : nil
    }

    mutating func importedID<ID: PrefixedID>(_ field: String) -> ID? {
        guard let text = self.string(field) else { return nil }
        if let id = ID(text) { return id }
        self.refuse(field, .invalidFormat("must be an id that starts with \(ID.prefix)"))
        return nil
    }

    /// Without repetitions, in the order of the request.
    mutating func importedUserIDs(_ field: String = "user_ids", count: ClosedRange<Int>) -> [UserID] {
        guard let items = self.object[field]?.asArray, count.contains(items.count),
            case let users = items.compactMap({ $0.asString.flatMap { UserID($0) } }), users.count == items.count
        else {
            self.refuse(field, .invalidList(count, "user ids"))
            return []
        }
        var seen: Set<UserID> = []
        return users.filter { seen.insert($0).inserted }
    }

    /// Reads an object within this one. Its errors get its place before their field.
    mutating func nested<Value>(_ place: String, _ value: JSONValue?, _ read: (inout FieldReader) -> Value?) -> Value? {
        guard let object = value?.asObject else {
            self.refuse(place, .wrongType("an object"))
            return nil
        }
        var inner = FieldReader(object)
        let result = read(&inner)
        for error in inner.errors { self.refuse("\(place).\(error.field)", error.violation) }
        return inner.errors.isEmpty ? result : nil
    }

    /// All errors in one line, for an item of a batch.
    var complaint: String { self.errors.map { "\($0.field) \($0.detail)" }.joined(separator: "; ") }
}

/// One item of `POST /v1/admin/import/users`.
enum AccountItem {
    case account(ImportedAccount, isEmailVerified: Bool)
    /// Its name is reserved. It may exist all the same, under the name of an earlier request.
    case reserved(UserID)
    case invalid(UserID?, String)

    /// Optional texts that break a rule are repaired or dropped, so that they do not cost the account.
    init(_ object: JSONObject) {
        var fields = FieldReader(object)
        let id: UserID? = fields.importKey().map { ImportActions.id(for: $0) }
        let username = fields.string("username", .username).map(FoldedName.username)
        let roleName = fields.optionalString("role")
        let role = Role.allCases.first { $0.name == roleName ?? Role.member.name }
        if role == nil { fields.refuse("role", .notAllowedValue("must be guest, member, moderator or admin")) }
        let (displayName, email) = (fields.optionalString("display_name"), fields.optionalString("email"))
        let (title, zone) = (fields.optionalString("title"), fields.optionalString("time_zone"))
        let (isDeactivated, isBot) = (fields.optionalFlag("deactivated") == true, fields.optionalFlag("bot") == true)
        let mappedTo: UserID? = fields.has("user_id") ? fields.importedID("user_id") : nil
        let isEmailVerified = fields.optionalFlag("email_verified") ?? true
        guard fields.errors.isEmpty, let id, let username, let role else {
            self = .invalid(id, fields.complaint)
            return
        }
        var account = ImportedAccount(id: id, username: username)
        account.role = isBot ? min(role, .member) : role
        account.mappedTo = mappedTo
        let complaint =
            ReservedUsername.complaint(about: username) ?? ReservedUsername.complaint(about: username, of: account.role)
        guard complaint == nil || mappedTo != nil else {
            self = .reserved(id)
            return
        }
        account.displayName = displayName.flatMap(ManagedProfile.displayName) ?? username
        account.email = email.flatMap(ManagedProfile.address)
        (account.isDeactivated, account.isBot) = (isDeactivated, isBot)
        account.title = Self.usable(title.map(Self.shortened), as: "title") ?? ""
        account.timeZone = Self.usable(zone, as: "time_zone")
        self = .account(account, isEmailVerified: isEmailVerified)
    }

    private static func shortened(_ title: String) -> String {
        let line = title.prefix(bytes: FormLimits.titleBytesMax).split(whereSeparator: \.isWhitespace)
        return String(line.joined(separator: " ").prefix(ProfileDetailsPatch.titleCharactersMax))
    }

    /// By the rules of a person's own profile.
    private static func usable(_ text: String?, as field: String) -> String? {
        guard let text else { return nil }
        return (try? ProfileDetailsPatch(JSONObject([.init(name: field, value: .string(text))]))) == nil ? nil : text
    }
}

extension ImportChannel {
    init(_ object: JSONObject, by actor: Principal) throws(Problem) {
        var fields = FieldReader(object)
        let createdAt = fields.milliseconds("created_at")
        let creator: UserID? = fields.has("created_by") ? fields.importedID("created_by") : nil
        let topic = fields.optionalString("topic", .topic) ?? ""
        var new: NewChannel?
        var people: [UserID] = []
        switch fields.optionalString("type").flatMap(ChannelType.init(name:)) {
        case let type? where type.isDirectOrGroup:
            people = fields.importedUserIDs(count: 1...FormLimits.directPeopleMax).sorted()
            new = NewChannel(
                id: .direct(of: people), name: "", folded: "", type: people.count > 2 ? .group : .direct, topic: topic)
        case let type?:
            let (key, name) = (fields.importKey(), fields.string("name", .channelName))
            guard let key, let name else { break }
            new = NewChannel(
                id: ImportActions.id(for: key), name: name, folded: FoldedName.channel(name), type: type, topic: topic)
        case nil: fields.refuse("type", .notAllowedValue("must be public, private or direct"))
        }
        if let problem = fields.problem { throw problem }
        guard let new, let createdAt else { throw Problem(.invalid) }
        self.init(new, people: people, creator: creator ?? people.first ?? actor.user, createdAt: createdAt, by: actor)
    }
}

extension ImportedMember {
    static func list(in object: JSONObject) throws(Problem) -> [ImportedMember] {
        var fields = FieldReader(object)
        let items = fields.objects("members", countMax: ImportLimits.membersMax)
        let members = items.enumerated().compactMap { place, item in
            fields.nested("members[\(place)]", .object(item)) { fields -> ImportedMember? in
                let role: ChannelRole = fields.optionalFlag("owner") == true ? .owner : .member
                let readUntil = fields.optionalMilliseconds("read_until")
                return fields.importedID("user_id").map { ImportedMember($0, role: role, readUntil: readUntil) }
            }
        }
        if let problem = fields.problem { throw problem }
        return members
    }
}

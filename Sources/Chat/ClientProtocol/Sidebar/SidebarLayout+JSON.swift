import ChatModel
import ClusterModel
import JSON

extension JSONWriter {
    package mutating func sidebarLayout(_ layout: SidebarLayout) {
        self.beginObject()
        self.field("version", layout.version)
        self.field("sort", layout.sort.name)
        self.key("sections")
        self.beginObject()
        for section in layout.sections {
            self.key(section.id)
            self.beginObject()
            self.field("name", section.name)
            self.field("position", section.position)
            self.endObject()
        }
        self.endObject()
        self.key("channels")
        self.beginObject()
        for entry in layout.entries {
            self.key(entry.channel.description)
            self.beginObject()
            self.field("section", entry.section)
            self.field("closed_through", entry.closedThrough)
            self.endObject()
        }
        self.endObject()
        self.endObject()
    }
}

extension SidebarPatch {
    private static let sectionRule = "must be a section id: 1 to 32 lowercase letters, digits or dashes"

    /// Reads a JSON Merge Patch of `{sort, sections, channels}`.
    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        self.init()
        if let sort = object["sort"] {
            self.sort = sort == .null ? .standard : sort.asString.flatMap { SidebarLayout.Sort(name: $0) }
            if self.sort == nil { fields.refuse("sort", .notAllowedValue("must be 'default', 'name' or 'activity'")) }
        }
        for member in Self.members(of: "sections", max: Self.sectionsMax, &fields) {
            guard Self.isSectionID(member.name), member.name != SidebarLayout.favoritesID else {
                fields.refuse("sections", .invalidFormat("each key \(Self.sectionRule), other than 'favorites'"))
                continue
            }
            let section = Self.read(member, in: "sections", &fields) { Self.section(member.name, &$0) }
            self.sections.append(section ?? Section(id: member.name, name: .clear))
        }
        for member in Self.members(of: "channels", max: Self.entriesMax, &fields) {
            guard let channel = ChannelID(member.name) else {
                fields.refuse("channels", .invalidFormat("each key must be a channel id"))
                continue
            }
            let entry = Self.read(member, in: "channels", &fields) { Self.entry(channel, &$0) }
            self.entries.append(entry ?? Entry(channel: channel, section: .clear, closedThrough: .clear))
        }
        if let problem = fields.problem { throw problem }
    }

    private static func members(of field: String, max: Int, _ fields: inout FieldReader) -> [JSONObject.Member] {
        guard let value = fields.object[field] else { return [] }
        guard let members = value.asObject?.members, members.count <= max else {
            fields.refuse(field, .invalidList(max: max, "keys", lead: "must be an object with"))
            return []
        }
        return members
    }

    /// Reads a nested object, and reports its errors under their full paths.
    ///
    /// - Returns: nil for null, and for a value that is no object.
    private static func read<Value>(
        _ member: JSONObject.Member, in field: String, _ fields: inout FieldReader,
        _ body: (inout FieldReader) -> Value
    ) -> Value? {
        guard let object = member.value.asObject else {
            if member.value != .null { fields.refuse("\(field).\(member.name)", .wrongType("an object or null")) }
            return nil
        }
        var nested = FieldReader(object)
        let value = body(&nested)
        for error in nested.errors { fields.refuse("\(field).\(member.name).\(error.field)", error.violation) }
        return value
    }

    private static func section(_ id: String, _ fields: inout FieldReader) -> Section {
        var section = Section(id: id)
        if fields.object["name"] != nil, let name = fields.string("name", .displayName) { section.name = .set(name) }
        if fields.object["position"] != nil {
            section.position = fields.requiredInteger("position", in: 0...Int64(UInt32.max)).map { UInt32($0) }
        }
        return section
    }

    private static func entry(_ channel: ChannelID, _ fields: inout FieldReader) -> Entry {
        var entry = Entry(channel: channel)
        if fields.object["section"] == .null { entry.section = .clear }
        if let section = fields.optionalString("section") {
            if !Self.isSectionID(section) { fields.refuse("section", .invalidFormat(Self.sectionRule)) }
            entry.section = .set(section)
        }
        if fields.object["closed_through"] == .null { entry.closedThrough = .clear }
        if let time = fields.optionalTime("closed_through") { entry.closedThrough = .set(time) }
        return entry
    }
}

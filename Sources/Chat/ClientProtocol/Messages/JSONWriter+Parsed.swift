import ChatModel
import JSON
import Markdown

// The JSON form of what a text means.

extension JSONWriter {
    mutating func value(_ parsed: ParsedText) {
        self.beginObject()
        self.key("entities")
        self.beginArray()
        for entity in parsed.entities { self.value(entity) }
        self.endArray()
        self.users("mentions", parsed.mentions)
        self.field("mentions_channel", parsed.broadcast == .channel)
        if case .here(let users) = parsed.broadcast {
            self.users("here_user_ids", users)
        } else {
            self.emptyArrayField("here_user_ids")
        }
        self.texts("links", parsed.links)
        self.texts("emoji", parsed.emoji)
        self.endObject()
    }

    private mutating func value(_ entity: TextEntity) {
        self.beginObject()
        self.field("type", entity.kind.name)
        self.field("offset", entity.offset)
        self.field("length", entity.length)
        switch entity.kind {
        case .bold, .italic, .strike, .code, .quote, .rule, .escape:
            self.marks(of: entity)
        case .pre(let language):
            self.marks(of: entity)
            self.field("language", language)
        case .heading(let level):
            self.marks(of: entity)
            self.field("level", level)
        case .listItem(let number, let depth):
            self.marks(of: entity)
            self.key("number")
            if let number { self.value(number) } else { self.null() }
            if depth > 0 { self.field("depth", depth) }
        case .task(let isChecked): self.field("checked", isChecked)
        case .tableRow(let cells): self.cells(cells)
        case .tableDelimiter(let columns):
            self.marks(of: entity)
            self.key("align")
            self.beginArray()
            for column in columns {
                if let column { self.value(column.rawValue) } else { self.null() }
            }
            self.endArray()
        case .link(let url):
            self.marks(of: entity)
            self.field("url", url)
        case .mention(let user): self.field("user_id", user)
        case .group(let group): self.field("group_id", group)
        case .broadcast(let name), .emoji(let name): self.field("name", name)
        case .channel(let channel): self.field("channel_id", channel)
        case .messageLink(let message): self.field("message_id", message)
        }
        self.endObject()
    }

    /// As pairs, because a table can have thousands.
    private mutating func cells(_ cells: [TextPlace]) {
        self.key("cells")
        self.beginArray()
        for cell in cells {
            self.beginArray()
            self.value(cell.offset)
            self.value(cell.length)
            self.endArray()
        }
        self.endArray()
    }

    private mutating func marks(of entity: TextEntity) {
        self.field("open", entity.opening)
        self.field("close", entity.closing)
    }

    private mutating func texts(_ name: StaticString, _ texts: [String]) {
        self.key(name)
        self.beginArray()
        for text in texts { self.value(text) }
        self.endArray()
    }
}

extension TextEntity.Kind {
    var name: String {
        switch self {
        case .bold: "bold"
        case .italic: "italic"
        case .strike: "strike"
        case .code: "code"
        case .pre: "pre"
        case .quote: "quote"
        case .heading: "heading"
        case .listItem: "list_item"
        case .task: "task"
        case .rule: "rule"
        case .tableRow: "table_row"
        case .tableDelimiter: "table_delimiter"
        case .escape: "escape"
        case .link: "link"
        case .mention: "mention"
        case .group: "group"
        case .broadcast: "broadcast"
        case .channel: "channel"
        case .emoji: "emoji"
        case .messageLink: "message_link"
        }
    }
}

import ChatModel
import ClientProtocol
import JSON

/// `MessageContent.blocks`: one array that shows a whole message of an app, and from which the app gets back what it sent.
///
/// Legacy attachments follow the blocks, each as a block of the type `attachment`.
package struct MessageBlocks: Sendable {
    package static let attachmentType = "attachment"
    /// On an attachment its other members, and on the first other block the message's `text`.
    static let sourceName = "app_source"
    /// Marks the section that stands for the text of a message whose only blocks are in attachments, and an
    /// attachment whose blocks stand for its legacy actions.
    static let impliedName = "app_implied"
    static let countMax = 50

    /// With the additions for clients.
    package let all: [JSONObject]

    package init(stored: String) {
        let parsed = stored.isEmpty ? nil : try? JSONValue(parsing: stored, limits: .stored)
        self.all = parsed?.asArray?.compactMap(\.asObject) ?? []
    }

    /// Empty if neither the message nor an attachment has blocks or controls.
    package init(text: String?, blocks: JSONValue?, attachments: [JSONObject], renderer: BlockRenderer)
        throws(BlocksError)
    {
        let own = blocks ?? .array([])
        let inner: [JSONValue] = attachments.map { attachment in
            if let actions = LegacyActions.block(for: attachment) { return .objects([actions]) }
            return attachment["blocks"].flatMap { $0 == .null ? nil : $0 } ?? .array([])
        }
        var validator = BlockValidator(reserving: [own] + inner)
        var all = renderer.render(try validator.blocks(own, max: Self.countMax, at: "/blocks"))
        guard !all.isEmpty || inner.contains(where: { $0 != .array([]) }) else {
            self.all = []
            return
        }
        if let text {
            if all.isEmpty {
                let words = JSONObject(fields: ["type": "mrkdwn", "text": text])
                all = renderer.render([JSONObject(fields: ["type": "section", "text": words, Self.impliedName: true])])
            }
            all[0].put(Self.sourceName, .string(text))
        }
        for (index, attachment) in attachments.enumerated() {
            let blocks = try validator.blocks(inner[index], max: Self.countMax, at: "/attachments/\(index)/blocks")
            all.append(Self.block(for: attachment, number: index + 1, blocks: blocks, renderer))
        }
        self.all = all
    }

    private static func block(for attachment: JSONObject, number: Int, blocks: [JSONObject], _ renderer: BlockRenderer)
        -> JSONObject
    {
        var source = attachment
        source.put("blocks", nil)
        var block = JSONObject(fields: ["type": Self.attachmentType, "id": number])
        // As in Slack, blocks replace the attachment's other content. A card draws its own bar.
        if attachment.childObjects("blocks").isEmpty {
            var card = source
            if !blocks.isEmpty {
                card.put("actions", nil)
                card.put("fallback", nil)
                block.put(Self.impliedName, .bool(true))
            }
            block.put("markdown", renderer.markdown(of: JSONObject(fields: ["attachments": JSONValue.objects([card])])))
        }
        if !blocks.isEmpty {
            block.put("color", source["color"]?.asString.flatMap(Self.color).map(JSONValue.string))
        }
        block.put("blocks", .objects(renderer.render(blocks)))
        block.put(Self.sourceName, .object(source))
        return block
    }

    private static func color(_ text: String) -> String? {
        if ["good", "warning", "danger"].contains(text) { return text }
        let digits = text.trimmingPrefix("#").lowercased()
        guard [3, 6].contains(digits.utf8.count), digits.allSatisfy({ $0.isASCII && $0.isHexDigit }) else { return nil }
        return "#" + (digits.count == 6 ? digits : digits.map { "\($0)\($0)" }.joined())
    }

    package var stored: String {
        guard !self.all.isEmpty else { return "" }
        var writer = JSONWriter()
        writer.value(JSONValue.objects(self.all))
        return String(decoding: writer.bytes, as: UTF8.self)
    }

    /// `text`, `blocks` and `attachments`, as the app sent them and with the ids that it left out.
    package var appFields: JSONObject {
        guard !self.all.isEmpty else { return JSONObject() }
        let isAttachment: (JSONObject) -> Bool = { $0["type"]?.asString == Self.attachmentType }
        let own = self.all.filter { !isAttachment($0) && $0[Self.impliedName] == nil }
        let attachments = self.all.filter(isAttachment).map { block in
            var attachment = block.childObject(Self.sourceName) ?? JSONObject()
            attachment.put("id", block["id"])
            if let blocks = block["blocks"], blocks != .array([]), block[Self.impliedName] == nil {
                attachment.put("blocks", BlockRenderer.withoutAdditions(blocks))
            }
            return attachment
        }
        var fields = JSONObject()
        fields.put("text", self.all[0][Self.sourceName]?.asString.map(JSONValue.string))
        if !own.isEmpty { fields.put("blocks", BlockRenderer.withoutAdditions(.objects(own))) }
        if !attachments.isEmpty { fields.put("attachments", .objects(attachments)) }
        return fields
    }
}

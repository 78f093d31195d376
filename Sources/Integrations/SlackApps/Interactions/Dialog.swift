import ChatModel
import ClusterModel
import JSON
import SlackAPI
import UseCases

/// Slack's older kind of form. It is shown as a modal whose inputs have the elements' names as their ids.
struct Dialog: Sendable {
    private static let member = "dialog"

    private let view: JSONObject
    private let channel: ChannelID?
    private let thread: MessageID?

    /// nil for an ordinary modal.
    init?(_ view: JSONObject) {
        guard let origin = view.childObject(Self.member) else { return nil }
        self.view = view
        self.channel = origin["channel"]?.asString.flatMap { ChannelID($0) }
        self.thread = origin["thread"]?.asString.flatMap { MessageID($0) }
    }

    // MARK: As a modal

    static func view(for given: JSONValue?, _ claim: InteractionClaim, _ store: ViewStore) throws(SlackRefusal)
        -> JSONObject
    {
        guard let dialog = given?.asObject else { throw SlackRefusal("missing_dialog", "'dialog' must be an object.") }
        let elements = dialog.childObjects("elements")
        guard (1...10).contains(elements.count), elements.allSatisfy({ $0.nonEmptyString("name") != nil }) else {
            throw SlackRefusal("validation_errors", "A dialog must have 1 to 10 elements, each with a name.")
        }
        let modal = JSONObject(fields: [
            "type": "modal", "title": Self.plain(dialog["title"], max: 24),
            "submit": Self.plain(dialog["submit_label"], max: 24) ?? Self.plain(.string("Submit"), max: 24),
            "callback_id": dialog["callback_id"], "private_metadata": dialog["state"],
            "notify_on_close": dialog.isSet("notify_on_cancel"), "blocks": elements.map(Self.input),
        ])
        do {
            var view = try store.validated(modal.json, isHome: false)
            view.put(
                Self.member,
                JSONObject(fields: ["channel": claim.channel?.description, "thread": claim.thread?.description]).json)
            return view
        } catch {
            throw SlackRefusal("validation_errors", error.detail)
        }
    }

    private static func plain(_ text: JSONValue?, max: Int = 150) -> JSONObject? {
        guard let text = text?.asString, !text.isEmpty else { return nil }
        return JSONObject(fields: [
            "type": "plain_text", "text": String(String.UnicodeScalarView(text.unicodeScalars.prefix(max))),
        ])
    }

    private static func input(_ given: JSONObject) -> JSONObject {
        var element = JSONObject(fields: ["action_id": given["name"], "placeholder": Self.plain(given["placeholder"])])
        let value = SlackArguments(given).text("value")
        switch (given["type"]?.asString, given["data_source"]?.asString ?? "static") {
        case ("select", "users"): element.add(["type": "users_select", "initial_user": value])
        case ("select", "channels"): element.add(["type": "channels_select", "initial_channel": value])
        case ("select", "conversations"): element.add(["type": "conversations_select", "initial_conversation": value])
        case ("select", "external"):
            element.add([
                "type": "external_select", "min_query_length": given["min_query_length"] ?? .integer(1),
                "initial_option": given.childObjects("selected_options").first.map(Self.option),
            ])
        case ("select", _):
            element.add(["type": "static_select", "initial_option": value.map { JSONObject(fields: ["value": $0]) }])
            element.add(contentsOf: Self.options(of: given))
        default:
            element.add([
                "type": "plain_text_input", "multiline": given["type"]?.asString == "textarea", "initial_value": value,
                "min_length": given["min_length"], "max_length": given["max_length"],
            ])
        }
        return JSONObject(fields: [
            "type": "input", "block_id": given["name"], "label": Self.plain(given["label"]),
            "hint": Self.plain(given["hint"]), "optional": given.isSet("optional"), "element": element,
        ])
    }

    private static func option(_ given: JSONObject) -> JSONObject {
        JSONObject(fields: ["text": Self.plain(given["label"]), "value": SlackArguments(given).text("value")])
    }

    private static func options(of owner: JSONObject) -> JSONObject {
        let groups = owner.childObjects("option_groups").map {
            JSONObject(fields: [
                "label": Self.plain($0["label"]), "options": $0.childObjects("options").map(Self.option),
            ])
        }
        return groups.isEmpty
            ? JSONObject(fields: ["options": owner.childObjects("options").map(Self.option)])
            : JSONObject(fields: ["option_groups": groups])
    }

    // MARK: Payloads

    func payload(_ type: String, in interaction: Interaction) async throws -> JSONObject {
        var interaction = interaction
        var payload = interaction.payload(type)
        payload.add([
            "callback_id": self.view["callback_id"], "state": self.view["private_metadata"],
            "action_ts": interaction.timestamp,
        ])
        guard let id = self.channel, let channel = try await interaction.actions.visible(id, to: interaction.person)
        else {
            return payload
        }
        interaction.claim.source = .other
        interaction.claim.channel = id
        interaction.claim.thread = self.thread
        interaction.claim.botSeesChannel = try await interaction.botSees(id)
        payload.add([
            "channel": interaction.object(for: channel.channel), "response_url": try interaction.responseURL(),
        ])
        return payload
    }

    /// - Returns: the app's errors as a modal's `response_action`; nil if it has none.
    func submit(_ state: JSONObject, in interaction: Interaction) async throws -> JSONObject? {
        let submission = (state.childObject("values")?.members ?? []).map { block in
            let value = block.value.asObject?.childObject(block.name)?.members.last?.value ?? .null
            return JSONObject.Member(name: block.name, value: value.asObject?["value"] ?? value)
        }
        var payload = try await self.payload("dialog_submission", in: interaction)
        payload.add(["submission": JSONObject(submission)])
        var errors = JSONObject()
        let answer = try await interaction.send(.interaction(payload.bytes))
        for error in answer?.childObjects("errors") ?? [] {
            if let name = error.nonEmptyString("name") { errors.put(name, error["error"]) }
        }
        if let general = answer?.nonEmptyString("error"), let first = submission.first {
            errors.put(first.name, .string(general))
        }
        return errors.members.isEmpty ? nil : JSONObject(fields: ["response_action": "errors", "errors": errors])
    }

    func suggest(for name: String, query: String, in interaction: Interaction) async throws -> JSONObject {
        var payload = try await self.payload("dialog_suggestion", in: interaction)
        payload.add(["name": name, "value": query])
        return Self.options(of: try await interaction.send(.suggestion(payload.bytes)) ?? JSONObject())
    }
}

/// What an interactive element's type says about its value.
package struct ControlKind: Hashable, Sendable {
    package enum Source: Hashable, Sendable {
        case button
        /// One of the element's own options.
        case options
        /// An option that the app suggested.
        case suggestions
        case users
        case channels
        /// Channels or users.
        case conversations
        case text
        case richText
        case number
        case email
        case url
        case date
        case time
        case dateTime
        /// Accepted in blocks, but a person cannot use it.
        case unsupported
    }

    package let source: Source
    package let isMultiple: Bool

    /// nil for a type that is not an interactive element.
    package init?(type: String) {
        let source: Source? =
            switch type {
            case "button", "icon_button", "feedback_buttons": .button
            case "static_select", "multi_static_select", "radio_buttons", "checkboxes", "overflow": .options
            case "external_select", "multi_external_select": .suggestions
            case "users_select", "multi_users_select": .users
            case "channels_select", "multi_channels_select": .channels
            case "conversations_select", "multi_conversations_select": .conversations
            case "plain_text_input": .text
            case "rich_text_input": .richText
            case "number_input": .number
            case "email_text_input": .email
            case "url_text_input": .url
            case "datepicker": .date
            case "timepicker": .time
            case "datetimepicker": .dateTime
            case "file_input", "workflow_button": .unsupported
            default: nil
            }
        guard let source else { return nil }
        self.source = source
        self.isMultiple = type.hasPrefix("multi_") || type == "checkboxes" || type == "file_input"
    }

    /// What follows `initial_` in the element, and `selected_` in its state.
    package var noun: String {
        let noun =
            switch self.source {
            case .options, .suggestions: "option"
            case .users: "user"
            case .channels: "channel"
            case .conversations: "conversation"
            case .date: "date"
            case .time: "time"
            case .dateTime: "date_time"
            case .button, .text, .richText, .number, .email, .url, .unsupported: "value"
            }
        return self.isMultiple ? noun + "s" : noun
    }

    /// The member that holds the value in `state.values` and in an action.
    package var stateName: String {
        switch self.source {
        case .richText: "rich_text_value"
        case .unsupported: "files"
        default: self.noun == "value" ? "value" : "selected_" + self.noun
        }
    }
}

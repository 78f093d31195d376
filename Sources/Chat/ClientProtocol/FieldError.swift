import JSON

/// One field that is wrong, for a 422.
package struct FieldError: Sendable, Hashable {
    package let field: String
    package let violation: Violation
    /// The filter of a search that is wrong, as it was typed.
    package let filter: String?

    package init(field: String, _ violation: Violation, filter: String? = nil) {
        self.filter = filter
        self.field = field
        self.violation = violation
    }

    package var detail: String { self.violation.detail }

    package static func outsideOfTime(_ field: String, daysMax: Int64) -> FieldError {
        FieldError(field: field, .outsideTimeWindow(daysMax: daysMax))
    }
}

extension JSONWriter {
    /// The member `errors` of a problem or of a socket's error frame; nothing if there are none.
    mutating func fieldErrors(_ errors: [FieldError]) {
        guard !errors.isEmpty else { return }
        self.key("errors")
        self.beginArray()
        for error in errors {
            let violation = error.violation
            self.beginObject()
            self.field("field", error.field)
            self.field("detail", violation.detail)
            self.field("code", violation.code.rawValue)
            if let min = violation.min { self.field("min", min) }
            if let max = violation.max { self.field("max", max) }
            if let unit = violation.unit { self.field("unit", unit.rawValue) }
            if let filter = error.filter { self.field("filter", filter) }
            self.endObject()
        }
        self.endArray()
    }
}

/// An address that can be written into an SMTP command and a header as it is.
///
/// Accounts may hold other addresses, since `TextRule.emailAddress` accepts more. Those get no mail.
package struct MailAddress: Sendable, Hashable, CustomStringConvertible {
    package let local: String
    package let domain: String

    package var description: String { "\(self.local)@\(self.domain)" }

    /// Accepts a dot-atom and a host name (RFC 5321), both with UTF-8 (RFC 6531). No quoted strings or IP literals.
    package init?(_ text: String) {
        guard text.utf8.count <= 254 else { return nil }
        let parts = text.utf8.split(separator: UInt8(ascii: "@"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        guard parts.count == 2, parts[0].utf8.count <= 64,
            Self.isDotted(parts[0], allowing: "!#$%&'*+-/=?^_`{|}~"), Self.isDotted(parts[1], allowing: "-"),
            // Some servers decode encoded words in addresses, and then deliver to another one.
            !zip(parts[0].utf8, parts[0].utf8.dropFirst()).contains(where: { $0 == 0x3D && $1 == 0x3F })
        else { return nil }
        self.local = parts[0]
        self.domain = parts[1]
    }

    private static func isDotted(_ text: String, allowing marks: String) -> Bool {
        text.unicodeScalars.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { part in
            !part.isEmpty && part.allSatisfy { marks.unicodeScalars.contains($0) || Self.isAlphanumeric($0) }
        }
    }

    private static func isAlphanumeric(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        case .uppercaseLetter, .lowercaseLetter, .modifierLetter, .otherLetter, .decimalNumber, .nonspacingMark,
            .spacingMark:
            true
        default: false
        }
    }
}

extension FieldReader {
    package mutating func mailAddress(_ field: String, isRequired: Bool) -> MailAddress? {
        guard let text = isRequired ? self.string(field) : self.optionalString(field) else { return nil }
        let address = MailAddress(text)
        if address == nil { self.refuse(field, .undeliverableEmail) }
        return address
    }
}

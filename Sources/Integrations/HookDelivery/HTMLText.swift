/// The plain text of what stands in an HTML document between tags or in an attribute.
enum HTMLText {
    /// Character references are resolved, and white space and control characters become single spaces.
    static func plain(_ text: String) -> String {
        var plain = ""
        var rest = text[...]
        while let start = rest.firstIndex(of: "&") {
            plain += rest[..<start]
            rest = rest[start...].dropFirst()
            if let end = rest.prefix(Self.nameLengthMax).firstIndex(of: ";"), let text = Self.character(rest[..<end]) {
                plain += text
                rest = rest[end...].dropFirst()
            } else {
                plain += "&"
            }
        }
        plain += rest
        return plain.split {
            $0.isWhitespace || $0.unicodeScalars.allSatisfy { $0.properties.generalCategory == .control }
        }
        .joined(separator: " ")
    }

    private static let nameLengthMax = 12

    private static func character(_ name: Substring) -> String? {
        guard name.first == "#" else { return Self.named[String(name)] }
        let digits = name.dropFirst()
        let code = digits.lowercased().hasPrefix("x") ? UInt32(digits.dropFirst(), radix: 16) : UInt32(digits)
        return code.flatMap(Unicode.Scalar.init).map { String($0) }
    }

    /// Those that titles have; of the others the name is shown.
    private static let named = [
        "amp": "&", "lt": "<", "gt": ">", "quot": "\"", "apos": "'", "nbsp": " ", "ndash": "–", "mdash": "—",
        "hellip": "…", "lsquo": "‘", "rsquo": "’", "ldquo": "“", "rdquo": "”", "laquo": "«", "raquo": "»",
        "middot": "·",
        "bull": "•", "copy": "©", "reg": "®", "trade": "™", "auml": "ä", "ouml": "ö", "uuml": "ü", "Auml": "Ä",
        "Ouml": "Ö",
        "Uuml": "Ü", "szlig": "ß", "eacute": "é", "egrave": "è", "agrave": "à", "ccedil": "ç", "ntilde": "ñ",
    ]
}

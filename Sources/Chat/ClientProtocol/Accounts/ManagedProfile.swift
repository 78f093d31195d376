import ChatModel
import Foundation

/// Fits the names that a provider or SCIM sends to `TextRule`.
package enum ManagedProfile {
    private static let fallback = "user"

    /// From the first claim that leaves a name: the part before `@`, reduced to the allowed characters.
    package static func username(from claims: [String?]) -> String {
        claims.lazy.compactMap { $0.flatMap(Self.username(in:)) }.first ?? Self.fallback
    }

    package static func username(in claim: String) -> String? {
        // Decomposing keeps the base letter of `é`. Active Directory may put `DOMAIN\` in front.
        let local = claim.prefix(bytes: 256).prefix { $0 != "@" }.split(separator: "\\").last ?? ""
        var name = ""
        for scalar in local.decomposedStringWithCompatibilityMapping.lowercased().unicodeScalars {
            switch scalar {
            case "a"..."z", "0"..."9": name.unicodeScalars.append(scalar)
            case ".", "_", "-": if !name.isEmpty { name.unicodeScalars.append(scalar) }
            case " ": if !name.isEmpty { name.append(".") }
            case "ß": name.append("ss")
            default: break
            }
        }
        name = String(name.prefix(TextRule.username.length.upperBound))
        while let last = name.last, !last.isLetter, !last.isNumber { name.removeLast() }
        return name.isEmpty ? nil : name
    }

    /// `ada`, `ada2`, `ada3` and so on. Random numbers follow, so that a common name needs few attempts.
    package static func candidates(for base: String) -> [String] {
        let numbers = Array(2...20) + (0..<10).map { _ in Int.random(in: 100...999_999) }
        let numbered = numbers.map { base.prefix(TextRule.username.length.upperBound - "\($0)".count) + "\($0)" }
        return ([base] + numbered.map { String($0) }).filter { TextRule.username.complaint(about: $0) == nil }
    }

    package static func displayName(_ claim: String) -> String? {
        let rule = TextRule.displayName
        let words = rule.normal(claim.prefix(bytes: 1_024)).split(whereSeparator: \.isWhitespace)
        var name = String(words.joined(separator: " ").prefix(rule.length.upperBound))
        while name.utf8.count > FormLimits.displayNameBytesMax || name.last == " " { name.removeLast() }
        return rule.complaint(about: name) == nil ? name : nil
    }

    package static func address(_ claim: String) -> String? {
        TextRule.emailAddress.complaint(about: claim) == nil ? claim : nil
    }
}

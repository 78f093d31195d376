import ChatModel
import ClientProtocol
import Foundation
import Markdown

/// Turns names of an export into names that Roost accepts. A valid name stays as it is.
enum RepairedName {
    private static let usernameLength = TextRule.username.length.upperBound
    private static let nameLength = TextRule.displayName.length.upperBound

    static func username(_ given: String, role: Role) -> String {
        guard !Self.isUsername(given, role: role) else { return given }
        // Decomposing keeps the base letter of an accented one.
        var letters = ""
        for scalar in given.prefix(bytes: 256).decomposedStringWithCompatibilityMapping.unicodeScalars {
            switch scalar {
            case "a"..."z", "A"..."Z", "0"..."9", ".", "_", "-": letters.unicodeScalars.append(scalar)
            case _ where scalar.properties.generalCategory == .nonspacingMark: continue
            default: if letters.last != "-" { letters.append("-") }
            }
        }
        let name = Self.withoutMarks(letters, length: Self.usernameLength)
        if name.isEmpty { return "user" }
        return Self.isUsername(name, role: role) ? name : name + "-user"
    }

    /// The name to try if those with lower numbers are taken.
    static func username(_ name: String, number: Int) -> String {
        guard number > 1 else { return name }
        let suffix = "-\(number)"
        return Self.withoutMarks(name, length: Self.usernameLength - suffix.count) + suffix
    }

    /// A display name or a channel's name; nil if nothing of it can be shown.
    static func shown(_ given: String, suffix: String = "") -> String? {
        let composed = NameText.composed(given.prefix(bytes: 2 * FormLimits.displayNameBytesMax))
        if TextRule.displayName.complaint(about: composed + suffix) == nil, !composed.isEmpty {
            return composed + suffix
        }
        var name = ""
        for character in composed.split(whereSeparator: \.isWhitespace).joined(separator: " ") {
            var kept = String(character)
            if NameText.hasInvisible(kept) {
                kept.unicodeScalars.removeAll { NameText.hasInvisible(String($0)) }
            }
            let longer = name + kept + suffix
            guard longer.count <= Self.nameLength, longer.utf8.count <= FormLimits.nameBytesMax else { break }
            name += kept
        }
        name = NameText.composed(name.trimmingCharacters(in: .whitespaces))
        return !name.isEmpty && TextRule.displayName.complaint(about: name + suffix) == nil ? name + suffix : nil
    }

    /// The names to try for a channel, in this order: its own, that with its qualifier, then with numbers.
    static func channel(_ given: String, qualifier: String?, number: Int) -> String {
        func candidate(bytes: Int) -> String {
            let qualifier = qualifier.flatMap { Self.shown(String($0.prefix(24)).prefix(bytes: bytes)) }
            let suffix = number == 1 ? "" : "-" + (number == 2 ? qualifier ?? "2" : String(number))
            return Self.shown(given.prefix(bytes: bytes), suffix: suffix) ?? "channel" + suffix
        }
        // The directory keeps the folded name, which has a limit in bytes and can be three times as long.
        let name = candidate(bytes: .max)
        let fits = max(name.utf8.count, FoldedName.channel(name).utf8.count) <= FormLimits.nameBytesMax
        return fits ? name : candidate(bytes: 40)
    }

    /// One line without control characters, of any length.
    static func line(_ text: String) -> String {
        var scalars = String.UnicodeScalarView()
        for scalar in text.unicodeScalars {
            switch scalar.value {
            case 0..<0x20, 0x7F..<0xA0, 0x2028...0x2029: if scalars.last != " " { scalars.append(" ") }
            case 0x202A...0x202E, 0x2066...0x2069: continue
            default: scalars.append(scalar)
            }
        }
        return String(scalars).trimmingCharacters(in: .whitespaces)
    }

    /// Keeps the extension of a name that is too long.
    static func file(_ given: String) -> String {
        let name = Self.line(given).replacing("/", with: "_").replacing("\\", with: "_")
        guard !NameText.isBlank(name), name != ".", name != ".." else { return "file" }
        guard name.utf8.count > FileRecord.nameBytesMax else { return name }
        let ending =
            name.lastIndex(of: ".").map { String(name[$0...]) }.flatMap { $0.utf8.count <= 16 ? $0 : nil } ?? ""
        return name.prefix(bytes: FileRecord.nameBytesMax - ending.utf8.count) + ending
    }

    private static func isUsername(_ name: String, role: Role) -> Bool {
        TextRule.username.complaint(about: name) == nil && ReservedUsername.complaint(about: name) == nil
            && ReservedUsername.complaint(about: name, of: role) == nil
    }

    private static func withoutMarks(_ name: String, length: Int) -> String {
        let marks = CharacterSet(charactersIn: "._-")
        return name.trimmingCharacters(in: marks).prefix(length).trimmingCharacters(in: marks)
    }
}

import ChatModel
import ChatService
import ClientProtocol
import Foundation

extension ChatActions {
    /// Refuses a bot's display name that people could take for the name or the username of an active person.
    package func checkBotName(_ displayName: String) async throws {
        let (wanted, accounts) = (Appearance(displayName), self.chat.directory.accounts)
        guard !wanted.letters.isEmpty else { return }
        // Folding every name of a large workspace is too slow for an event loop.
        let isTaken = await withTaskExecutorPreference(self.runtime.executor) {
            accounts.activePeople.contains { Appearance($0.displayName) == wanted || Appearance($0.username) == wanted }
        }
        guard isTaken else { return }
        throw Problem(
            .nameTaken, detail: "A person has this name, or one that looks like it.",
            errors: [FieldError(field: "display_name", .alreadyUsed("must not look like the name of a person"))])
    }
}

/// A name's letters and digits as they look at a glance, without case, accents, spaces and punctuation.
private struct Appearance: Equatable {
    /// Digits, and Cyrillic and Greek letters, that look like a Latin letter in either case.
    private static let lookalikes: [Unicode.Scalar: Unicode.Scalar] = {
        let groups = [
            "aаαɑ", "bвβь", "cсϲ", "dԁ", "eеε", "gɡ", "hнһη", "jј", "kкκ", "l1iıіιӏ", "mмμ", "nν", "o0оο", "pрρ", "qԛ",
            "sѕ", "tтτ", "wԝ", "xхχ", "yуυ", "zζ",
        ]
        let pairs = groups.map { Array($0.unicodeScalars) }.flatMap { group in group.map { ($0, group[0]) } }
        return Dictionary(uniqueKeysWithValues: pairs)
    }()

    let letters: String

    init(_ name: String) {
        let isASCII = name.utf8.allSatisfy { $0 < 0x80 }
        let scalars = (isASCII ? name : name.decomposedStringWithCompatibilityMapping).lowercased().unicodeScalars
            .filter {
                ($0.properties.isAlphabetic || $0.properties.numericType != nil)
                    && !$0.properties.isDefaultIgnorableCodePoint
            }
        self.letters = String(String.UnicodeScalarView(scalars.map { Self.lookalikes[$0] ?? $0 }))
            .replacing("rn", with: "m").replacing("vv", with: "w")
    }
}

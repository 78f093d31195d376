import ChatModel
import Foundation

/// Other products have a chosen name beside the real one. Roost has one display name, and finds people by its words.
enum PersonName {
    /// Both, unless one says all that the other does: `bo · Robert Birch`.
    static func joined(chosen: String?, real: String?, username: String?) -> String {
        guard let chosen, let real, !real.isEmpty else { return chosen ?? real ?? "" }
        let (own, full) = (Self.words(chosen), Self.words(real))
        // Search matches the beginnings of words.
        if full.allSatisfy({ word in own.contains { $0.hasPrefix(word) } }) { return chosen }
        if !own.isEmpty, full.isSuperset(of: own) || chosen == username { return real }
        return chosen + SlackAlias.nameSeparator + real
    }

    /// Without case and accents.
    static func words(_ name: String) -> Set<String> {
        let folded = name.prefix(256).folding(options: [.caseInsensitive, .diacriticInsensitive], locale: nil)
        return Set(folded.split { !$0.isLetter && !$0.isNumber }.map(String.init))
    }
}

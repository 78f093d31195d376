extension Installation {
    /// Where the settings are, and how a change takes effect.
    package var howToChangeSettings: String {
        let place: String = self.file ?? "the node's environment"
        return switch self.kind {
        case .package:
            "The settings are in \(place). After a change, run: sudo roost config check && sudo systemctl restart roost"
        case .kubernetes: "The settings are the pod's variables. Change them in its manifest, and apply that."
        case .container: "The settings are the container's variables. After a change, create the container again."
        case .environment, .file: "The settings are in \(place). After a change, restart the node."
        case .arguments: "The settings are the options of 'roost serve'. After a change, restart the node."
        }
    }

    package static func variable(for option: some StringProtocol) -> String {
        "ROOST_" + String(option.uppercased().map { $0 == "-" ? "_" : $0 })
    }

    /// Rewrites advice that names options, such as `--mail-url`, for the operator of this installation.
    ///
    /// - Parameter isSetting: false for a name that is not an option of `roost serve`.
    package func fitting(_ advice: String, where isSetting: (String) -> Bool = { _ in true }) -> String {
        guard self.kind != .arguments else { return advice }
        var rest: ArraySlice<Substring> = advice.split(separator: " ", omittingEmptySubsequences: false)[...]
        var words: [String] = []
        var isInCommand = false
        while let word = rest.popFirst() {
            let name = String(word.dropFirst(2).prefix { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "*" })
            if word == "'roost" {
                isInCommand = true
                let needsRoot: Bool = self.kind == .package && ["ctl", "node", "key"].contains(rest.first)
                words.append(needsRoot ? "'sudo roost" : "'roost")
            } else if isInCommand || !word.hasPrefix("--") || name.isEmpty || !isSetting(name) {
                isInCommand = isInCommand && !word.contains("'")
                words.append(String(word))
            } else if word.count == name.count + 2, let value = Self.value(atStartOf: rest) {
                words.append(self.setting(name, value: value) + rest.removeFirst().dropFirst(value.count))
            } else {
                words.append(self.setting(name, value: nil) + word.dropFirst(name.count + 2))
            }
        }
        return words.joined(separator: " ")
    }

    private func setting(_ name: String, value: String?) -> String {
        guard self.kind == .file else { return Self.variable(for: name) + (value.map { "=\($0)" } ?? "") }
        return "\"\(name)\"" + (value.map { ": \"\($0)\"" } ?? "")
    }

    /// A number, an address or a switch, without the sentence's punctuation. nil if the next word is prose.
    private static func value(atStartOf words: ArraySlice<Substring>) -> String? {
        guard let word = words.first else { return nil }
        let value = String(word.last == "." || word.last == "," ? word.dropLast() : word)
        // "on" is also a preposition.
        let isSwitch: Bool = value == "on" && (word != "on" || words.dropFirst().first == "if")
        return isSwitch || value.first?.isNumber == true || value.dropLast().contains(":") ? value : nil
    }
}

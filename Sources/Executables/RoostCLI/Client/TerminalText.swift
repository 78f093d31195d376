extension String {
    /// Without control characters: what others wrote must not steer the terminal.
    var visible: String {
        String(self.unicodeScalars.map { $0.properties.generalCategory == .control ? " " : Character($0) })
    }
}

/// What a person at `roost chat` has typed, or pasted: a message or a command.
enum TypedLine: Hashable {
    case nothing
    case message(String)
    /// Neither sent nor a command; says why.
    case refused(String)
    case help
    case who
    case join(String)
    case file(String)
    case quit

    static let commands = """
        /join NAME  switch to a channel, creating it if necessary
        /file PATH  send a file
        /who        list the channel's members and who is online
        /quit       exit
        Pasted text is sent as one message. To send a message that starts with '/', type a space first.
        """

    init(_ text: String) {
        // Keys and colours of a terminal are no part of a text.
        let text = String(String.UnicodeScalarView(text.unicodeScalars.filter(Self.isText)))
        guard text.contains(where: { !$0.isWhitespace }) else {
            self = .nothing
            return
        }
        if let command = Self.command(text) {
            self = command
        } else if text.utf8.count > Self.bytesMax {
            self = .refused("not sent: the message has \(text.utf8.count) bytes; the limit is \(Self.bytesMax)")
        } else {
            self = .message(text)
        }
    }

    private static let bytesMax = 16 * 1024

    private static func isText(_ scalar: Unicode.Scalar) -> Bool {
        scalar == "\n" || scalar == "\t" || scalar.properties.generalCategory != .control
    }

    /// nil for a message: also for several lines, `/etc/hosts` and `// a comment`.
    private static func command(_ text: String) -> TypedLine? {
        guard text.first == "/", !text.contains("\n") else { return nil }
        let parts = text.dropFirst().split(maxSplits: 1, whereSeparator: \.isWhitespace)
        guard let verb = parts.first, text.dropFirst().first?.isWhitespace == false, !verb.contains("/") else {
            return nil
        }
        let argument = parts.count > 1 ? String(parts[1]).trimmingBlanks : ""
        switch (verb.lowercased(), argument.isEmpty) {
        case ("help", _), ("?", _): return .help
        case ("who", _), ("names", _): return .who
        case ("quit", _), ("exit", _): return .quit
        case ("join", false): return .join(argument)
        case ("file", false): return .file(argument)
        case ("file", true): return .refused("/file requires a file path")
        case ("join", true): return .refused("/join requires a channel name")
        default: return .refused("unknown command /\(verb), nothing was sent; type /help for commands")
        }
    }
}

extension String {
    fileprivate var trimmingBlanks: String {
        let start = self.drop(while: \.isWhitespace)
        return String(start.reversed().drop(while: \.isWhitespace).reversed())
    }
}

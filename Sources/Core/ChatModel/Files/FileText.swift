/// The text inside a posted file, which search finds. Since data version 5.
package enum FileText: Hashable, Sendable {
    /// It is in the shard's items.
    case stored
    /// The file has none that can be read, or is no longer clean.
    case absent

    /// Of one file, in UTF-8. It must fit into one log entry.
    package static let bytesMax = 250_000

    /// The kinds of files that have text.
    package enum Source: Hashable, Sendable, CaseIterable {
        case plain
        case pdf
    }
}

extension FileRecord {
    /// Where its text is to be extracted from; nil unless that is due now.
    package var dueText: FileText.Source? {
        guard self.text == nil, self.state == .clean, self.message != nil else { return nil }
        if self.contentType == "application/pdf" { return .pdf }
        return self.contentType.utf8.starts(with: "text/".utf8) ? .plain : nil
    }
}

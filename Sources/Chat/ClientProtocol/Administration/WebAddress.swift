import ChatModel
import ClusterModel

/// URLs that people see as links: http and https only, without anything that could hide where they lead.
package enum WebAddress {
    package static func isOrigin(_ text: String) -> Bool {
        text.utf8.count <= FormLimits.originBytesMax && Self.path(of: text) == ""
    }

    /// An origin, with or without a path.
    static func isBase(_ text: String) -> Bool {
        text.utf8.count <= FormLimits.urlBytesMax && Self.path(of: text).map { Self.isPlain($0, or: "/_") } == true
    }

    /// - Returns: nil unless `text` starts with an origin.
    private static func path(of text: String) -> String? {
        guard let url = URLParts(text), url.isHTTP, !url.authority.text.isEmpty else { return nil }
        return Self.isPlain(url.authority.text) ? url.rest : nil
    }

    /// Letters, digits, `.`, `-`, `:` and the brackets of IPv6.
    private static func isPlain(_ text: String, or others: String = "") -> Bool {
        let marks = ".-:[]" + others
        return text.utf8.allSatisfy { 0x61...0x7A ~= $0 | 0x20 || 0x30...0x39 ~= $0 || marks.utf8.contains($0) }
    }
}

/// `If-None-Match` (RFC 9110, 13.1.2), compared weakly.
package enum EntityTags {
    package static func match(_ tag: String, in fields: [String]) -> Bool {
        fields.flatMap { $0.split(separator: ",") }.contains { candidate in
            var candidate = candidate.trimmingSpaces
            if candidate.hasPrefix("W/") { candidate = candidate.dropFirst(2) }
            return candidate == "*" || candidate == tag
        }
    }
}

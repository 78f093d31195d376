import ChatModel
import ClusterModel
import HTTPTypes
import UseCases

/// How a browser may treat a file: as little as possible of what somebody uploaded runs or is shown on the page's origin.
package enum FileHeaders {
    private static let kinds = ["audio/", "video/"]
    /// In a tab, Chromium's player loads the file again, which an opaque origin may not do. Scripts stay forbidden.
    private static let mediaPolicy = "sandbox allow-same-origin; default-src 'none'; media-src 'self'"

    /// Types that are shown inline. All others are bytes to be saved.
    static func isShown(_ contentType: String) -> Bool {
        PictureTypes.contains(contentType) || contentType == "application/pdf" || Self.isMedia(contentType)
    }

    private static func isMedia(_ contentType: String) -> Bool { Self.kinds.contains { contentType.hasPrefix($0) } }

    /// - Parameter contentType: by the file's content.
    package static func fields(contentType: String, name: String?, asAttachment: Bool = false) -> HTTPFields {
        let isShown = Self.isShown(contentType)
        var fields: HTTPFields = [
            .contentType: isShown ? contentType : "application/octet-stream",
            .contentSecurityPolicy: Self.isMedia(contentType) ? Self.mediaPolicy : "sandbox; default-src 'none'",
            // The address is what protects the bytes; pages of other nodes show them too.
            .crossOriginResourcePolicy: "cross-origin",
        ]
        if let name { fields[.contentDisposition] = Self.disposition(isShown && !asAttachment, name) }
        return fields
    }

    /// RFC 6266: the name in ASCII for old clients, and as it is (RFC 8187).
    package static func disposition(_ isInline: Bool, _ name: String) -> String {
        let plain = String(
            name.unicodeScalars.map { scalar in
                let isSafe = (0x20...0x7E).contains(scalar.value) && !["\"", "\\", "%"].contains(scalar)
                return isSafe ? Character(scalar) : "_"
            })
        let kind = isInline ? "inline" : "attachment"
        return "\(kind); filename=\"\(plain)\"; filename*=UTF-8''\(PercentCode.encode(name))"
    }
}

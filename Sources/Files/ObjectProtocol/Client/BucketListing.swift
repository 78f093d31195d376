import ClusterModel
import JSON

/// An object as a listing has it.
package struct ListedObject: Sendable, Hashable {
    package let key: String
    package let size: Int
    package let modifiedAt: Timestamp
}

/// A page of a bucket's keys (`ListObjectsV2`).
package struct BucketListing: Sendable, Hashable {
    package let objects: [ListedObject]
    /// What the next page is asked for with; nil behind the last.
    package let next: String?

    /// - Returns: nil for a document that is no listing. A part of one would pass for a bucket that lacks the rest.
    init?(_ document: String) {
        guard document.contains("<ListBucketResult"), document.contains("</ListBucketResult>") else { return nil }
        var objects: [ListedObject] = []
        for section in document.components(between: "<Contents>", and: "</Contents>") {
            guard let key = section.text(of: "Key"), let size = section.text(of: "Size").flatMap({ Int($0) }),
                let time = section.text(of: "LastModified").flatMap({ CalendarTime($0) })
            else { return nil }
            objects.append(ListedObject(key: key, size: size, modifiedAt: time.timestamp))
        }
        self.objects = objects
        if document.text(of: "IsTruncated") == "true" {
            guard let next = document.text(of: "NextContinuationToken"), !next.isEmpty else { return nil }
            self.next = next
        } else {
            self.next = nil
        }
    }
}

extension StringProtocol where SubSequence == Substring {
    /// The text of the first element with that name; it has no elements within.
    func text(of element: String) -> String? {
        guard let text = self.components(between: "<\(element)>", and: "</\(element)>").first else { return nil }
        guard text.contains("&") else { return String(text) }
        return [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#34;", "\""), ("&#39;", "'"), ("&apos;", "'")]
            .reduce(String(text)) { $0.replacing($1.0, with: $1.1) }.replacing("&amp;", with: "&")
    }
}

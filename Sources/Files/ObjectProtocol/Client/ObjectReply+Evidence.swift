// What a response proves about the store, given that a proxy may have sent it.

extension ObjectReply {
    var isSuccess: Bool { 200..<300 ~= self.status }

    /// The text of an element of S3's error document; nil if the body is no such document.
    func errorField(_ name: String) -> String? {
        let text = String(decoding: self.body.prefix(4_096), as: UTF8.self)
        return text.text(of: name)
    }

    var isNoSuchKey: Bool { self.status == 404 && self.errorField("Code") == "NoSuchKey" }

    /// A 404 without an error document: from a proxy that has no route to the store, or that replaces error pages.
    var isBareNotFound: Bool { self.status == 404 && self.errorField("Code") == nil }

    /// Whether this response to a PUT shows that the store has the bytes.
    ///
    /// - Parameter md5: of the bytes, in hexadecimal.
    func confirmsUpload(md5: String) -> Bool {
        guard self.isSuccess, self.body.isEmpty, let tag = self.headers["etag"] else { return false }
        if tag.filter({ $0 != "\"" }).lowercased() == md5 { return true }
        // With SSE-KMS the ETag is no MD5. Only a store sends this header, and it has checked Content-MD5.
        return self.headers["x-amz-server-side-encryption"]?.hasPrefix("aws:kms") ?? false
    }
}

private let contentTypes = [
    "text/html", "text/html; charset=utf-8", "text/html; charset=shift_jis", "text/html; charset=\"utf-16\"",
]

@_cdecl("LLVMFuzzerTestOneInput")
public func fuzz(_ start: UnsafePointer<UInt8>, _ count: Int) -> CInt {
    let bytes = Array(UnsafeBufferPointer(start: start, count: count))
    let head = PageHead(reading: bytes, contentType: contentTypes[count % contentTypes.count])
    _ = (head.title, head.about, head.site)
    // The first line also serves as a `Location` header and a `Content-Type`.
    let line = String(decoding: bytes.prefix { $0 != UInt8(ascii: "\n") }.prefix(256), as: UTF8.self)
    _ = PageHead(reading: Array(bytes.suffix(16)), contentType: line)
    let page = BrowserURL("https://example.com/a/b?c")
    for text in [line, head.base, head.redirect, head.picture] {
        guard let text, let address = BrowserURL(text, relativeTo: page) else { continue }
        _ = address.fileName
        precondition(!"\(address)".utf8.contains { $0 == 10 || $0 == 13 }, "An address must not break a request line.")
    }
    return 0
}

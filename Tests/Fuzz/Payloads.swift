import ChatModel
import Markdown
import SlackFormat

private let events: [String?] = [
    nil, "push", "pull_request", "pull_request_review", "issues", "issue_comment", "workflow_run", "release",
    "check_run", "create", "deployment_status", "dependabot_alert",
]

@_cdecl("LLVMFuzzerTestOneInput")
public func fuzz(_ start: UnsafePointer<UInt8>, _ count: Int) -> CInt {
    let body = Array(UnsafeBufferPointer(start: start, count: count))
    // The length picks the headers, so that a plain payload is a valid seed.
    let event = count % 2 == 0 ? nil : events[count / 2 % events.count]
    let format = count % 7 == 0 ? HookFormat.allCases[count / 7 % HookFormat.allCases.count] : .slack
    let type = body.starts(with: "--".utf8) ? "multipart/form-data; boundary=b" : "application/json"
    let request = HookRequest(format, contentType: type, event: event, body: body)
    let names = MrkdwnNames(user: { id, _ in id.hasPrefix("U") ? "ada" : nil }, group: { _, _ in "ops" })
    guard case .success(let post?) = Result(catching: { try request.post(names: names, dialect: dialect(count)) })
    else { return 0 }
    for piece in [post] + post.continuations {
        precondition(piece.text.utf8.count <= 16_384, "A post must fit into a message.")
        _ = MessageParser.parse(piece.text, mentions: [], broadcast: nil)
        _ = piece.layoutAttachment
    }
    return 0
}

private func dialect(_ count: Int) -> MrkdwnContext.Dialect { count % 3 == 0 ? .markdown : .mrkdwn }

@_silgen_name("LLVMFuzzerMutate")
private func mutateBytes(_ start: UnsafeMutablePointer<UInt8>, _ count: Int, _ capacity: Int) -> Int

private let values = [
    "null", "true", "0", "-1", "9223372036854775807", "-9223372036854775808", "1e308", "-1e308", "0.5", #""""#,
    #""nan""#, #""inf""#, #""9223372036854775807""#, "[]", "{}", "[null]", "[{}]", "[[]]", #""\n```\n""#,
]

/// Half of the mutations replace one JSON value. Changed bytes alone seldom get past the JSON parser.
@_cdecl("LLVMFuzzerCustomMutator")
public func mutate(_ start: UnsafeMutablePointer<UInt8>, _ count: Int, _ capacity: Int, _ seed: UInt32) -> Int {
    var bytes = Array(UnsafeBufferPointer(start: start, count: count))
    guard seed % 2 == 0, let target = randomValue(in: bytes), let other = randomValue(in: bytes) else {
        return mutateBytes(start, count, capacity)
    }
    let replacement = seed % 4 == 0 ? Array(bytes[other]) : Array(values[Int(seed / 4) % values.count].utf8)
    bytes.replaceSubrange(target, with: replacement)
    guard bytes.count <= capacity else { return count }
    start.update(from: bytes, count: bytes.count)
    return bytes.count
}

private func randomValue(in bytes: [UInt8]) -> Range<Int>? {
    let (quote, colon) = (UInt8(ascii: "\""), UInt8(ascii: ":"))
    guard let from = bytes.indices.dropFirst().randomElement(),
        let key = bytes.indices[from...].first(where: { bytes[$0] == colon && bytes[$0 - 1] == quote })
    else { return nil }
    var (depth, isInString) = (0, false)
    for place in bytes.indices[(key + 1)...] {
        let byte = bytes[place]
        if byte == quote, bytes[place - 1] != UInt8(ascii: "\\") { isInString.toggle() }
        if isInString { continue }
        if "[{".utf8.contains(byte) { depth += 1 }
        if depth == 0, ",]}".utf8.contains(byte) { return key + 1..<place }
        if "]}".utf8.contains(byte) { depth -= 1 }
    }
    return nil
}

// The first line of an input is a search query. The rest is the text of a message and of its file.

import ChatMachine
import ChatModel
import ClientProtocol
import ClusterModel
import GRDB

/// Takes the place of the rows of a file's text.
enum FileTexts {
    static let file = FileID(high: 1, low: 1)

    static func files(of message: MessageID, _ db: Database) throws -> [FileID] { [Self.file] }
    static func bytes(of file: FileID, in message: MessageID, _ db: Database) throws -> [UInt8] { Array(db.text.utf8) }
    static func read(of message: MessageID, _ db: Database) throws -> [(file: FileID, text: String)] {
        [(Self.file, db.text)]
    }
}

private let channel = ChannelID(high: 1, low: 1)
private let now = Timestamp(milliseconds: 1_750_000_000_000)

@_cdecl("LLVMFuzzerTestOneInput")
public func fuzz(_ start: UnsafePointer<UInt8>, _ count: Int) -> CInt {
    let lines = UnsafeBufferPointer(start: start, count: count)
        .split(separator: 10, maxSplits: 1, omittingEmptySubsequences: false).map {
            String(decoding: $0, as: UTF8.self)
        }
    let isForFiles = count % 2 == 1
    guard let query = try? SearchText(lines[0], isForFiles: isForFiles) else { return 0 }
    for filter in query.filters {
        switch filter.condition {
        case .before(let time), .after(let time), .during(let time):
            _ = time.span(in: SearchZone(offsetMinutes: count % 1_440 - 720), now: now)
        default: break
        }
    }
    // With the query in it, the text always has something to mark.
    let text = lines.reversed().joined(separator: " ")
    for place in SearchMarks(query.terms).ranges(in: text) {
        precondition(place.upperBound <= text.utf8.count, "A mark must lie within its text.")
    }
    _ = SearchMarks(query.terms).places(in: text)
    _ = query.wantedText()
    if let place = query.exactText()?.place(in: text) {
        precondition(place.bytes.upperBound <= text.utf8.count, "An exact match must lie within its text.")
    }

    var request = SearchRequest(terms: query.terms, channels: [channel], limit: 1)
    request.filters.isForFiles = isForFiles
    let file = AttachedFile(id: FileTexts.file, name: String(text.prefix(20)), contentType: "text/plain", size: 1)
    let message = MessageView(
        id: MessageID(channel: channel, seq: 1), author: UserID(high: 1, low: 1), createdAt: now,
        content: MessageContent(text: "", clientID: nil, thread: nil, files: [file]))
    // A long text is searched in pieces, so some inputs put their words near the end of the first piece.
    let padding = count % 8 < 2 ? String(repeating: "é ", count: 2_700) : ""
    var matcher = FileMatcher(request)
    _ = try? matcher.matches(in: message, Database(text: padding + text))
    return 0
}

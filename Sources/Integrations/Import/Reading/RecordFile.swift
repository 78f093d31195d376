import Archives
import JSON

/// One JSON or JSON Lines file of an export, read record by record.
struct RecordFile {
    struct Record {
        let json: ExportJSON
        let line: Int
        let size: Int
    }

    let archive: Archive
    let path: String

    /// Mattermost writes a whole thread on one line, and Slack lists a channel's members in one record.
    private static let recordMebibytesMax = 32

    /// Calls `body` with each object. What cannot be read is reported to `sink`, and the rest is read.
    func read(reportingTo sink: any ExportSink, _ body: (Record) throws -> Void) throws {
        var splitter = JSONSplitter(bytesMax: Self.recordMebibytesMax << 20)
        var converter = UTF8Converter()
        do {
            let file = try self.archive.open(self.path)
            while case let chunk = try file.read(), !chunk.isEmpty {
                for piece in splitter.add(converter.convert(chunk)) {
                    if let record = self.parse(piece, sink) { try body(record) }
                }
            }
        } catch let error as ArchiveError where error.kind != .expandsTooMuch {
            return sink.error("\(self.path): \(error)")
        }
        if let piece = splitter.finish() {
            if let record = self.parse(piece, sink) { try body(record) }
        } else if splitter.isEmpty {
            sink.error("\(self.path): the file is empty")
        } else if splitter.isUnfinished {
            sink.error("\(self.path): the file is truncated")
        }
    }

    /// The objects at the start of the file, to tell its format.
    func head() throws -> [ExportJSON] {
        var splitter = JSONSplitter(bytesMax: .max)
        var converter = UTF8Converter()
        return splitter.add(converter.convert(try self.archive.open(self.path).read())).prefix(20).compactMap {
            $0.bytes.flatMap { try? ExportJSON(ExportJSON.parse($0).value) }
        }
    }

    func describe(_ problem: String, line: Int) -> String { "\(self.path), line \(line): \(problem)" }

    private func parse(_ piece: JSONSplitter.Record, _ sink: any ExportSink) -> Record? {
        guard let bytes = piece.bytes else {
            sink.error(self.describe("the record is larger than \(Self.recordMebibytesMax) MiB", line: piece.line))
            return nil
        }
        do {
            let (value, isRepaired) = try ExportJSON.parse(bytes)
            guard value.asObject != nil else {
                sink.error(self.describe("expected a JSON object", line: piece.line))
                return nil
            }
            if isRepaired { sink.changed("invalid_text_repaired") }
            return Record(json: ExportJSON(value), line: piece.line, size: bytes.count)
        } catch {
            sink.error(self.describe(error.reason.explanation, line: piece.line))
            return nil
        }
    }
}

import ChatModel
import Testing

@testable import FileInspection

struct FileKindTests {
    private static let office = "application/vnd.openxmlformats-officedocument."

    @Test(
        arguments: [
            ("\u{1F}not a text", "application/octet-stream"), ("", "application/octet-stream"),
            ("%PDF-1.7\n", "application/pdf"), ("RIFF\0\0\0\0WAVEfmt ", "audio/wav"), ("ID3\u{4}\0\0", "audio/mpeg"),
            ("OggS\0\u{2}", "audio/ogg"), ("GIF89a\u{2}\0\u{3}\0", "image/gif"),
            ("\0\0\0\u{14}ftypqt  \0\0\0\0qt  ", "video/quicktime"),
            ("\0\0\0\u{14}ftypisom\0\0\0\0mp41", "video/mp4"), ("\0\0\0\u{14}ftypM4A \0\0\0\0mp42", "audio/mp4"),
            ("\0\0\0\u{14}ftypavif\0\0\0\0mif1", "image/avif"), ("\0\0\0\u{14}ftypheic\0\0\0\0mif1", "image/heic"),
            ("\0\0\0\u{14}ftypmif1\0\0\0\0avif", "image/avif"), ("\0\0\0\u{14}ftypmif1\0\0\0\0heic", "image/heic"),
            ("\0\0\0\0ftyp", "video/mp4"), ("PK\u{3}\u{4}readme.txt", "application/zip"),
            ("PK\u{3}\u{4}[Content_Types].xml … word/document.xml", office + "wordprocessingml.document"),
            ("PK\u{3}\u{4}[Content_Types].xml … xl/workbook.xml", office + "spreadsheetml.sheet"),
            ("PK\u{3}\u{4}_rels/.rels … ppt/slides", office + "presentationml.presentation"),
            ("Buy milk, bread – and 3 € of cheese.\r\n", "text/plain"), ("<3 you all", "text/plain"),
            ("BMW and other cars", "text/plain"), ("<!-- a note --> <!DOCTYPE HTML><p>x", "text/html"),
            ("\u{FEFF}\n  <HTML>", "text/html"), ("<script>alert(1)</script>", "text/html"),
            ("<?xml version='1.0'?><x:html xmlns:x='http://www.w3.org/1999/xhtml'/>", "text/html"),
            ("<svg xmlns='http://www.w3.org/2000/svg'/>", "image/svg+xml"),
            ("<?xml version='1.0'?>\n<!-- drawn -->\n<svg/>", "image/svg+xml"),
            ("<?xml version='1.0'?><feed/>", "text/plain"), ("Sitewide,Visits", "text/plain"),
            ("ID3,name", "text/plain"), ("fLaC\0\0", "audio/flac"),
            ("\0\0\0\u{C}ftypiso5\0\0\0\u{C}moovsoun", "audio/mp4"),
        ])
    func `the content says what a file is`(content: String, type: String) {
        #expect(FileKind.of(firstBytes: Array(content.utf8), name: "holiday.png").contentType == type)
    }

    @Test(
        arguments: [
            ([0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A], "image/png"), ([0xFF, 0xD8, 0xFF, 0xE0], "image/jpeg"),
            ([0x1F, 0x8B, 0x08, 0x00], "application/gzip"), ([0xFF, 0xFB, 0x90, 0x00], "audio/mpeg"),
            ([0xFF, 0xFE, 0x41, 0x00], "text/plain"), ([0xFF, 0xF1, 0x50, 0x00], "audio/aac"),
            ([0x1A, 0x45, 0xDF, 0xA3] + Array("webm".utf8) + [0x86, 0x86] + Array("A_OPUS".utf8), "audio/webm"),
            ([0x1A, 0x45, 0xDF, 0xA3, 0x9F, 0x42, 0x82, 0x84, 0x77, 0x65, 0x62, 0x6D], "video/webm"),
            ([0x1A, 0x45, 0xDF, 0xA3, 0x9F, 0x42, 0x82, 0x88], "video/x-matroska"),
            ([0x4B, 0xE4, 0x73, 0x65], "text/plain"), ([0x61, 0xE2, 0x82], "text/plain"),
        ] as [([UInt8], String)])
    func `so do bytes that are no text`(bytes: [UInt8], type: String) {
        #expect(FileKind.of(firstBytes: bytes, name: "notes.txt").contentType == type)
    }

    @Test func `an archive is not taken for the PDF at its start`() {
        let document = Array("%PDF-1.7\n".utf8)
        var header = Array("a.pdf".utf8) + [UInt8](repeating: 0, count: 507)
        let sum = String(header.reduce(8 * 0x20) { $0 + Int($1) }, radix: 8)
        header.replaceSubrange(148..<148 + sum.utf8.count, with: sum.utf8)
        #expect(FileKind.of(firstBytes: header + document, name: "a").contentType == "application/x-tar")
        #expect(
            FileKind.of(firstBytes: Array("!<arch>\n".utf8) + document, name: "a").contentType
                == "application/x-archive")
        #expect(FileKind.of(firstBytes: [0, 1, 2] + document, name: "a").contentType == "application/pdf")
    }

    @Test func `the name tells apart what begins alike`() {
        let older: [UInt8] = [0xD0, 0xCF, 0x11, 0xE0, 0xA1, 0xB1, 0x1A, 0xE1]
        #expect(FileKind.of(firstBytes: older, name: "Plan.DOC").contentType == "application/msword")
        #expect(FileKind.of(firstBytes: older, name: "plan").contentType == FileKind.unknown)
        #expect(FileKind.of(firstBytes: Array("a,b\n1,2\n".utf8), name: "table.csv").contentType == "text/csv")
        #expect(FileKind.of(firstBytes: Array("<html>".utf8), name: "table.csv").contentType == "text/html")
    }

    @Test func `an OpenDocument says its type itself`() {
        let type = "application/vnd.oasis.opendocument.text"
        var head = Array("PK\u{3}\u{4}".utf8) + [UInt8](repeating: 0, count: 26)
        head[22] = UInt8(type.utf8.count)
        let document = head + Array("mimetype\(type)PK".utf8)
        #expect(FileKind.of(firstBytes: document, name: "letter.odt").contentType == type)
        head[22] = 200
        let damaged = head + Array("mimetype\(type)PK".utf8)
        #expect(FileKind.of(firstBytes: damaged, name: "letter.odt").contentType == "application/zip")
    }
}

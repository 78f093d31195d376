import CPictures
import Glibc

/// The process that makes a preview: it trusts nothing that it reads, and has nothing to lose.
///
/// The original comes by standard input, and the preview goes to standard output as a JPEG or PNG without metadata. Every
/// other end than status 0 means that there is none.
package enum PreviewProgram {
    package enum Source: String, CaseIterable, Sendable {
        case picture
        /// A PDF, whose first page `pdftoppm` draws.
        case document

        /// nil for arguments that are another command's.
        package init?(_ arguments: [String]) {
            guard arguments.count == 3, arguments[1] == "preview" else { return nil }
            self.init(rawValue: arguments[2])
        }

        var arguments: [String] { ["preview", self.rawValue] }
    }

    /// Pixels each way.
    static let side = 720
    private static let memoryMax = 1 << 30
    private static let secondsMax: UInt32 = 20

    /// Does not return.
    package static func run(_ source: Source) -> Never {
        switch source {
        case .picture: self.decode()
        case .document: self.draw()
        }
    }

    private static func decode() -> Never {
        roost_find_decoders()
        roost_limit_process(self.memoryMax, self.secondsMax, 0)
        roost_forbid_calls()
        let bytes = self.readInput()
        let head = HeadBytes(bytes[...])
        let orientation = JPEGSegments(head).lazy.compactMap { $0.exif(in: head)?.orientation }.first
        let outcome = roost_write_preview(bytes, bytes.count, CInt(orientation ?? 1), CInt(self.side), STDOUT_FILENO)
        _exit(CInt(outcome.rawValue))
    }

    private static func readInput() -> [UInt8] {
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while true {
            let count = read(STDIN_FILENO, &buffer, buffer.count)
            if count > 0 { bytes += buffer.prefix(count) }
            if count == 0 || (count < 0 && errno != EINTR) { return bytes }
        }
    }

    private static func draw() -> Never {
        // Libraries, and the fonts that the page names.
        roost_limit_process(self.memoryMax, self.secondsMax, 64)
        roost_forbid_folders()
        roost_allow_only_reading()
        let words = ["pdftoppm", "-q", "-jpeg", "-singlefile", "-f", "1", "-l", "1", "-scale-to", "\(self.side)", "-"]
        var arguments = words.map { strdup($0) }
        arguments.append(nil)
        execvp("pdftoppm", arguments)
        _exit(127)
    }
}

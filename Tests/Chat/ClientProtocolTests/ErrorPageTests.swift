import Foundation
import Testing

@testable import ClientProtocol

/// docs/api/errors.md, which scripts/api-reference generates, against the codes in the source.
@Suite struct ErrorPageTests {
    private let page: String

    init() throws {
        let root = URL(fileURLWithPath: #filePath)
            .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent()
        self.page = try String(contentsOf: root.appending(path: "docs/api/errors.md"), encoding: .utf8)
    }

    @Test func `every code stands on the page with its status, and no other`() {
        for code in ProblemCode.allCases {
            #expect(self.page.contains("| \(code.status) | `\(code.rawValue)` |"), "\(code)")
        }
        let lines = self.page.split(separator: "\n").filter { $0.contains(/^\| [0-9]{3} \| `/) }
        #expect(lines.count == ProblemCode.allCases.count)
    }

    @Test func `the page lists exactly the codes of field errors`() throws {
        let section = try #require(self.page.components(separatedBy: "\n## ").first { $0.hasPrefix("Field errors") })
        let table = try #require(section.components(separatedBy: "\n| Code |").last)
        let listed = table.matches(of: /\n\| `([a-z_]+)` \|/).map { String($0.1) }
        #expect(listed == FieldErrorCode.allCases.map(\.rawValue))
    }

    @Test func `the page lists exactly the reasons of a conflict`() throws {
        let section = try #require(self.page.components(separatedBy: "\n## ").first { $0.hasPrefix("Conflicts") })
        let listed = section.matches(of: /\n\| `([a-z_]+)` \|/).map { String($0.1) }
        #expect(listed == ConflictReason.allCases.map(\.rawValue))
    }

    @Test func `every close code stands on the page with what the client does`() {
        for code in CloseCode.allCases {
            let line = self.page.split(separator: "\n").first { $0.hasPrefix("| \(code.rawValue) |") }
            #expect(line?.contains("Reconnect") == code.mayReconnect, "\(code)")
        }
    }
}

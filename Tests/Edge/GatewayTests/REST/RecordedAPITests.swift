import ChatModel
import ClientProtocol
import Foundation
import HTTPTypes
import JSON
import Testing

@testable import Gateway
@testable import RouteKit

/// A change to a route's rights or to the OpenAPI document must show in a diff of `Tests/Edge/recorded`.
/// The system tests that call every route read these files (`roostkit/routes.py`).
@Suite struct RecordedAPITests {
    @Test func `each route has its recorded rights and error details`() throws {
        try Self.compare(RestNode().routes.map(Self.line), with: "routes.txt")
    }

    @Test func `the OpenAPI document is the recorded one`() async throws {
        let reply = try await RestNode().send(.get, "/openapi.json")
        let document = try JSONSerialization.jsonObject(with: Data(reply.bytes))
        try Self.compare(try Self.lines(of: document, at: []), with: "openapi.txt")
    }

    private static func line(_ route: RestRoute) -> String {
        let operation = route.operation
        let scopes = route.access.scopes == .account ? ["account"] : route.access.scopes.names
        let access = "\(route.access)".prefix { $0 != "(" }
        var facts = ["\(route.path) \(route.method)", operation.doc.operation, "\(access)"]
        if route.access != .open { facts.append("scope=\(scopes.joined(separator: "+"))") }
        if route.method == .post, route.access != .open { facts.append("key=\(route.keying)") }
        for parameter in operation.doc.parameters {
            if let example = parameter.example { facts.append(":\(parameter.name)=\(example)") }
        }
        let traits: KeyValuePairs<String, RestRoute.Traits> = [
            "worksWithoutSecondFactor": .worksWithoutSecondFactor, "worksWithoutDirectory": .worksWithoutDirectory,
            "closedToGrants": .closedToGrants,
            "unlimitedForAdministrators": .unlimitedForAdministrators,
            "respondsWithStoredData": .respondsWithStoredData,
        ]
        facts += traits.filter { route.traits.contains($0.value) }.map(\.key)
        for code in [ProblemCode.notFound, .forbidden, .quota] {
            if let detail = operation.explain(Problem(code)).detail {
                facts.append("\(code): \(detail)")
            }
        }
        return facts.joined(separator: " | ")
    }

    /// One line for each operation and each component.
    private static func lines(of value: Any, at path: [String]) throws -> [String] {
        if let object = value as? [String: Any], path.count < 3 {
            return try object.flatMap { try Self.lines(of: $0.value, at: path + [$0.key]) }
        }
        let json = try JSONSerialization.data(
            withJSONObject: value, options: [.sortedKeys, .fragmentsAllowed, .withoutEscapingSlashes])
        return [path.joined(separator: " ") + " " + String(decoding: json, as: UTF8.self)]
    }

    private static func compare(_ lines: [String], with name: String) throws {
        let file = URL(filePath: #filePath).appending(path: "../../../recorded/\(name)").standardized
        if ProcessInfo.processInfo.environment["ROOST_RECORD"] != nil {
            try (lines.sorted().joined(separator: "\n") + "\n").write(to: file, atomically: true, encoding: .utf8)
        }
        let recorded = Set(try String(contentsOf: file, encoding: .utf8).split(separator: "\n").map(String.init))
        let added = Set(lines).subtracting(recorded).sorted().map { "+ \($0.prefix(300))" }
        let removed = recorded.subtracting(lines).sorted().map { "- \($0.prefix(300))" }
        #expect(added + removed == [], "If this is intended, run 'ROOST_RECORD=1 scripts/test RecordedAPITests'.")
    }
}

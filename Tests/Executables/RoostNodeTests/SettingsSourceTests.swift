import Foundation
import Testing

@testable import RoostNode

@Suite struct SettingsSourceTests {
    private static func source(file json: String, environment: [String: String] = [:]) throws -> SettingsSource {
        let file = FileManager.default.temporaryDirectory.appendingPathComponent("roost-\(UUID()).json")
        try Data(json.utf8).write(to: file)
        defer { unlink(file.path) }
        return try SettingsSource(config: file.path, environment: environment)
    }

    @Test func theCommandLineOverridesTheEnvironmentWhichOverridesTheFile() throws {
        let source = try Self.source(
            file: #"{"data": "file", "zone": "file", "seeds": "file"}"#,
            environment: ["ROOST_DATA": "environment", "ROOST_SEEDS": ""])
        #expect(source[.data, "option"] == "option")
        #expect(source[.data, nil] == "environment")
        #expect(source[.zone, nil] == "file")
        #expect(source[.seeds, nil] == "", "an empty variable is a value")
        #expect(source[.listen, nil] == nil)
    }

    @Test func valuesInTheFileReadAsOnTheCommandLine() throws {
        let source = try Self.source(file: #"{"shards": 64, "seeds": ["a:1", "b:2"], "zone": null}"#)
        #expect(source[.shards, nil] == "64")
        #expect(source[.seeds, nil] == "a:1,b:2")
        #expect(source[.zone, nil] == nil)
    }

    @Test func aMisspelledKeyIsAnError() {
        let error = #expect(throws: UsageError.self) { try Self.source(file: #"{"peer_listen": "a:1"}"#) }
        #expect(error?.description.hasSuffix("'peer_listen' is not an option; did you mean 'peer-listen'?") == true)
    }

    @Test func aMisspelledVariableWarnsButThoseOfKubernetesDoNot() throws {
        let names = ["ROOST_SEDS", "ROOST_SERVICE_HOST", "ROOST_PORT", "ROOST_PORT_80_TCP", "ROOST_SERVER", "PATH"]
        let source = try SettingsSource(config: nil, environment: .init(uniqueKeysWithValues: names.map { ($0, "1") }))
        #expect(source.warnings == ["ROOST_SEDS is not a known variable; did you mean ROOST_SEEDS?"])
    }
}

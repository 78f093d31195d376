import Testing

// Without this file SwiftPM looks for XCTest cases in an index, which `scripts/build` does not write.
// `swift test` starts the program for XCTest too; there are no such cases.
if CommandLine.arguments.contains("swift-testing") {
    await Testing.__swiftPMEntryPoint() as Never
} else if CommandLine.arguments.contains("--dump-tests-json") {
    print(#"{"name": "All tests", "tests": []}"#)
}

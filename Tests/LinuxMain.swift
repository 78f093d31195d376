import Foundation
import Testing

// Without this file SwiftPM looks for XCTest cases in an index, which `scripts/build` does not write.
// With it, a plain `swift test` skips Swift Testing and would pass without running a test.
guard CommandLine.arguments.contains("swift-testing") else {
    let advice = "Run scripts/test, or swift test --disable-xctest --enable-swift-testing.\n"
    FileHandle.standardError.write(Data(advice.utf8))
    exit(2)
}
await Testing.__swiftPMEntryPoint() as Never

import ChatService

/// Files that this node has looked through since its start.
package struct FileInspectionCounts: Sendable {
    package private(set) var clean: UInt64 = 0
    package private(set) var infected: UInt64 = 0
    /// The scanner refused them again and again.
    package private(set) var unscanned: UInt64 = 0
    /// Of the clean ones, those that the scanner does not take.
    package private(set) var tooLargeToScan: UInt64 = 0
    package internal(set) var isScannerDown = false

    mutating func count(_ finding: FileFinding) {
        switch finding {
        case .clean(let file):
            self.clean += 1
            if file.isTooLargeToScan { self.tooLargeToScan += 1 }
        case .infected: self.infected += 1
        case .unscanned: self.unscanned += 1
        }
    }
}

/// Collects the pages on disk that a rule or a query touches.
///
/// Code that touches such a page goes on as if the page were empty. Its result is then wrong, and so is every change that it
/// has made. The caller discards both, loads the pages, and runs it again. A run without a fault is exactly the run of a
/// machine that has everything in memory.
///
/// One thread uses an instance, which makes `@unchecked Sendable` true.
package final class PageFaults: @unchecked Sendable {
    /// A run that has gone wrong may touch pages that the right one does not need, so later faults are left to the next run.
    private static let countMax: Int = 64

    @TaskLocal private static var current: PageFaults?

    private var pages: [PageRange] = []

    /// - Returns: `value` is valid only if `missing` is empty.
    package static func collect<Value>(_ body: () -> Value) -> (value: Value, missing: [PageRange]) {
        let faults = PageFaults()
        let value: Value = Self.$current.withValue(faults, operation: body)
        return (value, faults.pages)
    }

    static var hasFault: Bool { Self.current?.pages.isEmpty == false }

    static func record(_ page: PageRange) {
        guard let faults = Self.current else {
            preconditionFailure("events \(page.seqs) of channel \(page.id.channel) are used while they are on disk")
        }
        // Only the first fault is sure to be needed, and only a sure one may fail the run.
        guard !page.isLost || faults.pages.isEmpty else { return }
        if faults.pages.count < Self.countMax, !faults.pages.contains(page) { faults.pages.append(page) }
    }
}

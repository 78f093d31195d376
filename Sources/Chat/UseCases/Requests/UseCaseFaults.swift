/// Bugs to plant, so that the simulator can show that it would find them. A node has none.
package struct UseCaseFaults: OptionSet, Sendable {
    package let rawValue: UInt8

    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// An operation of several steps returns the error of its last step, and leaves the earlier steps applied.
    package static let passesOnLastError = UseCaseFaults(rawValue: 1)
}

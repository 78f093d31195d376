import ClusterModel

/// What apply lets through, in bytes of UTF-8. The gateway's own rules (letters, case) are narrower.
package enum FormLimits {
    package static let nameBytesMax = 256
    package static let displayNameBytesMax = 512
    package static let emailBytesMax = 320
    package static let topicBytesMax = 4096
    package static let passwordHashBytesMax = 512
    package static let idempotencyKeyBytesMax = 128
    package static let secretBytesMax = 128
    package static let nodeNameBytesMax = 253
    package static let clientAddressBytesMax = 300
    package static let nodesMax = 4096
    package static let emojiBytesMax = 64
    package static let reasonBytesMax = 1000
    package static let excerptBytesMax = 1000
    package static let noteBytesMax = 1000
    package static let statusTextBytesMax = 512
    package static let titleBytesMax = 512
    package static let originBytesMax = 256
    package static let originsMax = 64
    package static let workspaceNameBytesMax = 256
    package static let urlBytesMax = 1024
    package static let auditTargetBytesMax = 256
    package static let auditDetailsMax = 32
    package static let auditValueBytesMax = 1024
    package static let inviteUsesMax: UInt32 = 10_000
    /// A hundred years: what is longer is a mistake.
    package static let retentionDaysMax: UInt32 = 36_500
    package static let editWindowSecondsMax: UInt32 = 10 * 366 * 86_400
    package static let reminderDaysMax: Int64 = 5 * 366
    package static let scheduleDaysMax: Int64 = 120
    package static let userAgentBytesMax = 256
    package static let addressBytesMax = 256
    package static let storedBodyBytesMax = 8192
    package static let notificationsReadMax = 200
    package static let directPeopleMax = 9
    /// Theme and language of a person's settings.
    package static let tokenBytesMax = 64
    /// Higher ones are refused, so that counting on from them never overflows.
    package static let generationMax = UInt64(UInt32.max)
}

extension String {
    /// Whether the text has so many bytes of UTF-8.
    package func fits(_ bytes: ClosedRange<Int>) -> Bool { bytes.contains(self.utf8.count) }

    /// Its beginning, of at most so many bytes of UTF-8, without half a code point at the end. Where characters end is a
    /// matter of Unicode's version, and apply must not depend on it.
    package func prefix(bytes max: Int) -> String {
        guard self.utf8.count > max else { return self }
        var end = self.utf8.index(self.startIndex, offsetBy: max)
        while end > self.startIndex, self.utf8[end] & 0xC0 == 0x80 { end = self.utf8.index(before: end) }
        return String(self[..<end])
    }
}

/// The harmless file by which people try whether a scanner is at work, as its authors at EICAR define it.
enum TestVirus {
    static let signature = "Eicar-Test-Signature"

    /// In pieces, so that scanners do not report this program.
    static let text = Array(
        [#"X5O!P%@AP[4\PZX54(P^)"#, "7CC)7}$EICAR-", "STANDARD-ANTIVIRUS-", "TEST-FILE!$H+H*"].joined().utf8)
    private static let lengthMax = 128

    /// Only blanks may follow: a text about it is no virus.
    static func matches(_ bytes: [UInt8]) -> Bool {
        bytes.count <= self.lengthMax && bytes.starts(with: self.text)
            && bytes.dropFirst(self.text.count).allSatisfy { [0x09, 0x0A, 0x0D, 0x1A, 0x20].contains($0) }
    }
}

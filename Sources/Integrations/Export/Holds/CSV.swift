/// Rows of CSV (RFC 4180) that are safe to open in a spreadsheet. `Web/source/state/csv.js` follows the same rule.
enum CSV {
    /// Without it, Excel would not read the file as UTF-8.
    static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

    private static let formulaSigns = Set("=+-@＝＋－＠".unicodeScalars)
    /// With other regional settings, a spreadsheet starts a cell after these, whatever the quotes say.
    private static let cellBreaks = Set(";\t\r\n".unicodeScalars)

    static func row(_ cells: [String]) -> [UInt8] { Array((cells.map(Self.cell).joined(separator: ",") + "\r\n").utf8) }

    /// Puts an apostrophe wherever a formula could start. It reads backwards, so that runs of spaces cost nothing extra.
    private static func cell(_ text: String) -> String {
        var reversed: [Unicode.Scalar] = ["\""]
        var isBeforeSign = false
        for scalar in text.unicodeScalars.reversed() {
            if isBeforeSign, Self.cellBreaks.contains(scalar) { reversed.append("'") }
            reversed.append(scalar)
            if scalar == "\"" {
                reversed.append(scalar)
            } else if !scalar.properties.isWhitespace, scalar != "\u{FEFF}" {
                isBeforeSign = Self.formulaSigns.contains(scalar)
            }
        }
        if isBeforeSign { reversed.append("'") }
        reversed.append("\"")
        return String(String.UnicodeScalarView(reversed.reversed()))
    }
}

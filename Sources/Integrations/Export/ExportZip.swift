import Archives
import Foundation
import JSON

import struct Crypto.SHA256

/// An export's ZIP file. It takes one file at a time, and can end with the checksums of all of them.
final class ExportZip {
    static let checksumsName = "SHA256SUMS"

    private let zip: ZipWriter
    /// Of the open file. nil if no checksums are wanted.
    private var hash: SHA256?
    private var checksums: [UInt8] = []

    init(path: String, withChecksums: Bool) throws {
        self.zip = try ZipWriter(path: path)
        self.hash = withChecksums ? SHA256() : nil
    }

    func write(_ bytes: some DataProtocol) throws {
        try self.zip.write(bytes)
        self.hash?.update(data: bytes)
    }

    func discardFile() {
        self.zip.discardFile()
        self.hash = self.hash.map { _ in SHA256() }
    }

    func endFile(named name: String, compressed: Bool = true) throws {
        try self.zip.endFile(named: name, compressed: compressed)
        guard let digest = self.hash?.finalize() else { return }
        let digits = digest.map { String(String(0x100 + Int($0), radix: 16).dropFirst()) }.joined()
        // `sha256sum` escapes a backslash or a line break in a name. A portable name has neither.
        self.checksums += "\(digits)  \(name)\n".utf8
        self.hash = SHA256()
    }

    func finish() throws {
        if self.hash != nil {
            try self.zip.write(self.checksums)
            try self.zip.endFile(named: Self.checksumsName)
        }
        try self.zip.finish()
    }
}

/// A JSON array in the ZIP, with one entry on each line.
struct ListFile {
    let name: String
    private var isEmpty = true

    init(_ name: String) { self.name = name }

    mutating func add(_ entry: [UInt8], to zip: ExportZip) throws {
        try zip.write(Array((self.isEmpty ? "[\n" : ",\n").utf8) + entry)
        self.isEmpty = false
    }

    func end(in zip: ExportZip) throws {
        try zip.write(Array((self.isEmpty ? "[]\n" : "\n]\n").utf8))
        try zip.endFile(named: self.name)
    }
}

import ClusterModel

/// The value of a run is its count, head and body.
struct LentRow: Hashable, Sendable {
    let key: RowKey
    let value: [UInt8]
}

/// All rows that a replica has in a span, for another replica that cannot read its own.
package struct LentRows: Hashable, Sendable {
    /// It begins where the request did, and may end earlier.
    let span: RowSpan
    /// The first and the last run may reach beyond the span.
    let rows: [LentRow]
    let validity: RowValidity

    /// What is left of the request. Nil if nothing is.
    package func rest(of wanted: RowSpan) -> RowSpan? {
        self.span.to < wanted.to ? RowSpan(table: wanted.table, from: self.span.to, to: wanted.to) : nil
    }
}

extension LentRow: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.key)
        writer.write(self.value)
    }

    init(from reader: inout ByteReader) throws(WireError) {
        let key: RowKey = try reader.read(RowKey.self)
        self.init(key: key, value: try reader.readBytes())
    }
}

extension LentRows: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.span)
        writer.write(self.rows)
        writer.write(self.validity)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        let span: RowSpan = try reader.read(RowSpan.self)
        let rows: [LentRow] = try reader.readArray(of: LentRow.self, bytesEach: 10)
        self.init(span: span, rows: rows, validity: try reader.read(RowValidity.self))
    }
}

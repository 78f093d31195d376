import ClusterModel

extension SidebarLayout.Sort: ByteCoded { package static var wireName: StaticStringName { "SidebarSort" } }

extension SidebarLayout: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.writeVariable(self.version)
        writer.write(self.sort)
        writer.write(self.sections)
        writer.write(self.entries)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init()
        self.version = try reader.readVariable()
        self.sort = try reader.read()
        self.sections = try reader.readArray(bytesEach: 6)
        self.entries = try reader.readArray(bytesEach: 18)
    }
}

extension SidebarLayout.Section: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.name)
        writer.write(self.position)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            id: try reader.read(String.self, max: WireLimits.name),
            name: try reader.read(String.self, max: WireLimits.name), position: try reader.read())
    }
}

extension SidebarLayout.Entry: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.section)
        writer.write(self.closedThrough)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            channel: try reader.read(), section: try reader.readOptionalText(max: WireLimits.name),
            closedThrough: try reader.readOptional())
    }
}

extension SidebarPatch: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.sort)
        writer.write(self.sections)
        writer.write(self.entries)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            sort: try reader.readOptional(), sections: try reader.readArray(bytesEach: 3),
            entries: try reader.readArray(bytesEach: 18))
    }
}

extension SidebarPatch.Section: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.name)
        writer.write(number: self.position)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            id: try reader.read(String.self, max: WireLimits.name), name: try reader.read(),
            position: try reader.readOptionalNumber32())
    }
}

extension SidebarPatch.Entry: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.section)
        writer.write(self.closedThrough)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(channel: try reader.read(), section: try reader.read(), closedThrough: try reader.read())
    }
}

import ClusterModel

extension SCIMToken: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.digest)
        writer.write(self.provider)
        writer.write(self.createdBy)
        writer.write(self.createdAt)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            digest: try reader.read(), provider: try reader.readOptionalText(max: WireLimits.name),
            createdBy: try reader.read(), createdAt: try reader.read())
    }
}

extension SCIMResource: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.createdAt)
        writer.write(self.modifiedAt)
        writer.writeVariable(self.version)
        writer.write(self.name)
        writer.write(self.key)
        writer.write(self.externalID)
        writer.write(self.handle)
        writer.write(self.title)
        writer.write(self.attributes)
        writer.write(self.isAdopted)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(id: try reader.read(), createdAt: try reader.read())
        self.modifiedAt = try reader.read()
        self.version = try reader.readVariable()
        self.name = try reader.read(String.self, max: WireLimits.name)
        self.key = try reader.read(String.self, max: WireLimits.name)
        self.externalID = try reader.readOptionalText(max: WireLimits.name)
        self.handle = try reader.read(String.self, max: WireLimits.name)
        self.title = try reader.read(String.self, max: WireLimits.name)
        self.attributes = try reader.readBytes(max: Self.attributesBytesMax)
        self.isAdopted = try reader.read()
    }
}

extension SCIMGroupRole: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.key)
        writer.write(self.role)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(key: try reader.read(String.self, max: WireLimits.name), role: try reader.read())
    }
}

extension SCIMPage: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.total)
        writer.write(self.entries)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(total: try reader.read(), entries: try reader.readArray(max: Self.entriesMax))
    }
}

extension SCIMPage.Entry: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.resource)
        writer.write(self.isDeactivated)
        writer.write(self.links)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            resource: try reader.read(), isDeactivated: try reader.read(), links: try reader.readArray(bytesEach: 17))
    }
}

extension SCIMPage.Link: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.name)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(id: try reader.read(), name: try reader.read(String.self, max: WireLimits.name))
    }
}

import ClusterModel

extension PushAddress: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.platform)
        writer.write(self.target)
        writer.write(self.publicKey)
        writer.write(self.authSecret)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            platform: try reader.read(), target: try reader.read(), publicKey: try reader.readBytes(),
            authSecret: try reader.readBytes())
    }
}

extension PushDevice: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.session)
        writer.write(self.address)
        writer.write(self.createdAt)
        writer.writeVariable(self.cursor)
        writer.write(self.lastSuccessAt)
        writer.write(self.lastError)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            id: try reader.read(), session: try reader.read(), address: try reader.read(), createdAt: try reader.read(),
            cursor: try reader.readVariable(), lastSuccessAt: try reader.readOptional(),
            lastError: try reader.readOptional())
    }
}

extension PushReport: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.device)
        writer.writeVariable(self.cursor)
        writer.write(self.hasSucceeded)
        writer.write(self.error)
        writer.write(self.isGone)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(user: try reader.read(), device: try reader.read())
        self.cursor = try reader.readVariable()
        self.hasSucceeded = try reader.read()
        self.error = try reader.readOptional()
        self.isGone = try reader.read()
    }
}

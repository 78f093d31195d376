import ClusterModel

extension ImportedAccount: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.username)
        writer.write(self.displayName)
        writer.write(self.email)
        writer.write(self.role)
        writer.write(self.isDeactivated)
        writer.write(self.isBot)
        writer.write(self.title)
        writer.write(self.timeZone)
        writer.write(self.mappedTo)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(id: try reader.read(), username: try reader.read(String.self, max: WireLimits.name))
        self.displayName = try reader.read(String.self, max: WireLimits.name)
        self.email = try reader.readOptional()
        self.role = try reader.read()
        self.isDeactivated = try reader.read()
        self.isBot = try reader.read()
        self.title = try reader.read(String.self, max: WireLimits.name)
        self.timeZone = try reader.readOptional()
        self.mappedTo = try reader.readOptional()
    }
}

extension AccountImportOutcome.Status: ByteCoded {
    package static var wireName: StaticStringName { "AccountImportOutcome.Status" }
}

extension AccountImportOutcome.Loss: ByteCoded {
    package static var wireName: StaticStringName { "AccountImportOutcome.Loss" }
}

extension AccountImportOutcome: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.status)
        writer.write(self.username)
        writer.write(self.isActive)
        writer.write(self.isAddressTaken)
        writer.write(self.mappedTo)
        writer.write(self.loss)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            try reader.read(), username: try reader.read(String.self, max: WireLimits.name),
            isActive: try reader.read(), isAddressTaken: try reader.read())
        self.mappedTo = try reader.readOptional()
        self.loss = try reader.read()
    }
}

extension ImportPosition: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.at)
        writer.write(self.number)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(at: try reader.read(), number: try reader.read())
    }
}

extension ImportedMessage.Reaction: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.emoji)
        writer.write(self.users)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(emoji: try reader.read(String.self, max: WireLimits.name), users: try reader.readArray(bytesEach: 16))
    }
}

extension ImportedMessage.Pin: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.at)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(by: try reader.read(), at: try reader.read())
    }
}

extension ImportedMessage: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.position)
        writer.write(self.author)
        writer.write(self.content)
        writer.write(self.root)
        writer.write(self.isAlsoInChannel)
        writer.write(self.isDeleted)
        writer.write(self.editedAt)
        writer.write(self.pin)
        writer.write(self.reactions)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), by: try reader.read(), try reader.read())
        self.root = try reader.readOptional()
        self.isAlsoInChannel = try reader.read()
        self.isDeleted = try reader.read()
        self.editedAt = try reader.readOptional()
        self.pin = try reader.readOptional()
        self.reactions = try reader.readArray(bytesEach: 2)
    }
}

extension ImportedMember: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.role)
        writer.write(self.readUntil)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), role: try reader.read(), readUntil: try reader.readOptional())
    }
}

extension ImportCounts: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.imported)
        writer.write(self.repeated)
        writer.write(self.late)
        writer.write(self.expired)
        writer.write(self.missingRoots)
        writer.write(self.droppedReactions)
        writer.write(self.droppedPins)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init()
        self.imported = try reader.read()
        self.repeated = try reader.read()
        self.late = try reader.read()
        self.expired = try reader.read()
        self.missingRoots = try reader.read()
        self.droppedReactions = try reader.read()
        self.droppedPins = try reader.read()
    }
}

extension ImportProgress: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.name)
        writer.write(self.type)
        writer.write(self.position)
        writer.write(self.end)
        writer.write(self.counts)
        writer.write(self.start)
        writer.write(self.isUsed)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            name: try reader.read(String.self, max: WireLimits.name), type: try reader.read(),
            position: try reader.readOptional(), end: try reader.read())
        self.counts = try reader.read()
        self.start = try reader.readOptional()
        self.isUsed = try reader.read()
    }
}

import ClusterModel

// Whether what commands carry has a size that any state could accept.

extension MessageContent {
    /// Without what only apply sets, and without the channel, which the content does not name.
    package var isWellFormed: Bool {
        self.text.fits((self.files.isEmpty ? 1 : 0)...Self.textBytesMax)
            && (self.clientID ?? "").fits(0...Self.clientIDBytesMax)
            && Mention.areWellFormed(self.mentions) && self.broadcast.isWellFormed
            && self.files.count <= Self.filesMax && self.attachments.fits(0...Self.attachmentsBytesMax)
            && self.blocks.fits(0...Self.blocksBytesMax) && (self.thread != nil || !self.isAlsoInChannel)
            && self.via?.fits(1...OAuthClient.nameBytesMax) != false
    }
}

extension Mention {
    package static func areWellFormed(_ mentions: [Mention]) -> Bool {
        mentions.count <= MessageContent.mentionsMax
            && mentions.allSatisfy { $0.name.fits(1...FormLimits.nameBytesMax) }
    }
}

extension Broadcast? {
    package var isWellFormed: Bool {
        switch self {
        case .here(let users): users.count <= MessageContent.onlineMax
        case .channel, nil: true
        }
    }
}

extension FileRecord {
    /// As a file begins.
    package var isWellFormed: Bool {
        self.name.fits(1...Self.nameBytesMax) && self.contentType.fits(1...Self.typeBytesMax)
            && self.size <= Self.sizeMax && self.state == .pending && self.picture == nil && self.preview == nil
            && self.message == nil
    }
}

extension FilePiece {
    package var isWellFormed: Bool {
        (1...Self.numberMax).contains(self.number) && self.tag.count == Self.tagBytes
            && (1...Self.chunksMax).contains(self.chunks.count) && FileChunk.areWellFormed(self.chunks)
    }
}

extension FileChunk {
    /// Of one piece: only the last one may be short.
    fileprivate static func areWellFormed(_ chunks: [FileChunk]) -> Bool {
        chunks.dropLast().allSatisfy { $0.size == Self.bytesMax }
            && chunks.last.map { (1...UInt32(Self.bytesMax)).contains($0.size) } ?? false
    }
}

extension FilePreview {
    package var isWellFormed: Bool {
        self.contentType.fits(1...FileRecord.typeBytesMax) && (1...Self.chunksMax).contains(self.chunks.count)
            && FileChunk.areWellFormed(self.chunks)
    }
}

extension MessageSnapshot {
    package var isWellFormed: Bool { self.content.isWellFormed }
}

extension UserSettings {
    package var isWellFormed: Bool {
        self.overrides.count <= Self.overridesMax
            && zip(self.overrides, self.overrides.dropFirst()).allSatisfy { $0.channel < $1.channel }
            && (self.quiet?.isWellFormed ?? true) && self.theme.fits(0...FormLimits.tokenBytesMax)
            && self.language.fits(0...FormLimits.tokenBytesMax) && self.keywords.count <= Self.keywordsMax
            && self.keywords.allSatisfy { $0.fits(1...Self.keywordBytesMax) }
    }
}

extension QuietHours {
    /// From the westernmost to the easternmost clock on earth, in minutes ahead of UTC.
    package static let offsets: ClosedRange<Int16> = -720...840

    package var isWellFormed: Bool {
        self.fromMinute < 1440 && self.toMinute < 1440 && Self.offsets.contains(self.offsetMinutes) && self.days < 128
            && (self.zone?.isWellFormed ?? true)
    }
}

extension AuditNote {
    package var isWellFormed: Bool {
        self.action.fits(1...FormLimits.nameBytesMax)
            && self.target.fits(0...FormLimits.auditTargetBytesMax)
            && self.details.count <= FormLimits.auditDetailsMax
            && self.details.allSatisfy {
                $0.name.fits(1...FormLimits.nameBytesMax)
                    && $0.value.fits(0...FormLimits.auditValueBytesMax)
            }
    }
}

extension WorkspacePatch {
    package var isWellFormed: Bool {
        (self.name.map { $0.fits(1...FormLimits.workspaceNameBytesMax) } ?? true)
            && (self.allowedOrigins.map { origins in
                origins.count <= FormLimits.originsMax
                    && origins.allSatisfy { $0.fits(1...FormLimits.originBytesMax) }
            } ?? true)
            && self.retentionDays.satisfies { (1...FormLimits.retentionDaysMax).contains($0) }
            && self.editWindowSeconds.satisfies { $0 <= FormLimits.editWindowSecondsMax }
            && self.publicURL.satisfies { $0.fits(1...FormLimits.urlBytesMax) }
    }
}

extension Change {
    /// True when no value is set, or one that `rule` accepts.
    package func satisfies(_ rule: (Value) -> Bool) -> Bool {
        if case .set(let value) = self { rule(value) } else { true }
    }
}

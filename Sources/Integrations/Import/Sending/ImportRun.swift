import ChatModel

/// What the channels of one import share.
struct ImportRun: Sendable {
    let reader: any ExportReader
    let server: any ImportServer
    let files: FileImport
    let later: LaterRoutes
    let spool: ScratchFile
    let keys: ImportKeys
    let names: RoostNames
    let isDryRun: Bool
    let now: Int64
    /// The time of the export's newest message.
    let lastAt: Int64
    /// The cluster has imported newer messages than this export has.
    let isOlderExport: Bool
    /// They read only the public channels of which they are members.
    let guests: Set<UserID>
    /// Receives the outcome of some records.
    let add: @Sendable (ImportReport) -> Void

    func content(of body: ExportBody) -> ExportContent { self.reader.content(of: body, names: self.names) }

    func change(_ reason: String, count: Int = 1) {
        var report = ImportReport()
        report.change(reason, count: count)
        self.add(report)
    }
}

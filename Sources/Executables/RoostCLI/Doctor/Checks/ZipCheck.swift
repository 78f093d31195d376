import Archives

/// Looks for libzip, which `roost ctl` loads for an import or an export, and a node for the text of office files.
struct ZipCheck: DoctorCheck {
    let name = "zip"
    let about = "Warns if libzip is missing, which import, export and the search inside office files need."

    func run(_ subject: DoctorSubject) async -> [Finding] {
        guard !Archive.supportsZIP else { return [] }
        let message =
            "libzip is missing, so office files are not searched, and 'roost ctl' cannot import or export ZIP files."
        let advice = "Install the package libzip5 (libzip4 on Debian 12)."
        return [.warning(message, advice: advice)]
    }
}

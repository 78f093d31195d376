import FileInspection

/// Looks for the optional packages that previews of files need.
struct PreviewCheck: DoctorCheck {
    let name = "previews"

    func run(_ subject: DoctorSubject) async -> [Finding] {
        let missing = PreviewTool.missing
        guard !missing.isEmpty else { return [.ok("The decoders for HEIC, AVIF, WebP and PDF are installed.")] }
        let purposes = missing.map(\.purpose).joined(separator: ", ")
        let packages = missing.map(\.package).joined(separator: " ")
        return [.warning("Previews lack support for \(purposes).", advice: "Run: sudo apt install \(packages)")]
    }
}

import ArgumentParser

/// Where a second factor's code comes from: the command line, a file or the terminal.
struct CodeOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "A code from your authenticator app. If the account needs one and it is omitted, you are prompted.",
            valueName: "code"))
    var totp: String?

    @Option(help: "A file that contains that code or a recovery code, mode 0600.")
    var totpFile: String?

    func validate() throws {
        guard self.totp == nil || self.totpFile == nil else {
            throw ValidationError("Use either --totp or --totp-file, not both.")
        }
    }

    var isPrompted: Bool { self.totp == nil && self.totpFile == nil }

    func read(prompt: String) throws(ClientFailure) -> String {
        if let code = self.totp { return code }
        if let path = self.totpFile { return try SecretInput.file(path) }
        return try SecretInput.terminal(prompt: prompt, secret: "code", option: "--totp or --totp-file")
    }
}

import ArgumentParser
import Foundation

/// `roost login`: the only way into a terminal for a person whose provider needs a browser.
struct LoginCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "login", abstract: "Sign in and save the session for 'roost chat' and 'roost ctl'.",
        discussion: """
            Prints a URL. Open it in a browser on any computer, sign in through your provider, and paste the code \
            that the page shows. With --user, signs in with a password instead. 'roost chat' and 'roost ctl' use \
            the saved session and its servers unless you give them other credentials.
            """)

    @Option(
        name: .customLong("server"),
        help: ServerOption.help)
    var servers: [String] = []

    @Option(help: "A PEM file of certificate authorities to trust in addition to the system's.")
    var caFile: String?

    @OptionGroup var session: SessionOption

    @Option(help: "A file that contains the code from the browser, mode 0600. If omitted, you are prompted.")
    var codeFile: String?

    @Option(help: "Your username, to sign in with a password.")
    var user: String?

    @Option(help: "A file that contains the password for --user, mode 0600. If omitted, you are prompted.")
    var passwordFile: String?

    @OptionGroup var code: CodeOption

    func validate() throws {
        guard self.user != nil || self.passwordFile == nil && self.code.isPrompted else {
            throw ValidationError("--password-file, --totp and --totp-file require --user.")
        }
        guard self.user == nil || self.codeFile == nil else {
            throw ValidationError("Use either --user or --code-file, not both.")
        }
    }

    func run() async throws {
        try ServerOption.trust(self.caFile)
        try await reportingFailures {
            let api = APIClient(servers: try await ServerOption.resolve(self.servers))
            let grant = try await self.session.file.start(at: api.servers, caFile: self.caFile) {
                guard let user = self.user else { return try await self.signInWithBrowser(api) }
                let password =
                    try self.passwordFile.map { try SecretInput.file($0) }
                    ?? SecretInput.terminal(prompt: "Password for \(user): ")
                return try await api.signIn(user: user, password: password, code: self.code)
            }
            print("Signed in as \(grant.user.username). The session is in \(self.session.file.path).")
        }
    }

    /// The code is the first refresh token of a session that the browser started and did not keep. Exchanging it spends it.
    private func signInWithBrowser(_ api: APIClient) async throws -> TokenGrant {
        let pasted: String
        if let path = self.codeFile {
            pasted = try SecretInput.file(path)
        } else {
            complain("Open this URL in a browser and sign in:\n\n  \(try await Self.pageURL(api))\n")
            pasted = try SecretInput.terminal(prompt: "Paste the code: ", secret: "code", option: "--code-file")
        }
        do {
            return try await api.refresh(token: pasted.trimmingCharacters(in: .whitespaces))
        } catch ClientFailure.refused(let status, let code, _)
            where code == "invalid_refresh_token" || code == "invalid"
        {
            throw ClientFailure.refused(
                status: status, code: code, detail: "The code is wrong or was already used. Run 'roost login' again.")
        }
    }

    private static func pageURL(_ api: APIClient) async throws -> String {
        struct Options: Decodable {
            struct Provider: Decodable { let type: String }
            let providers: [Provider]?
            let publicURL: String?

            enum CodingKeys: String, CodingKey {
                case providers
                case publicURL = "public_url"
            }
        }
        let options: Options = try await api.get("/auth/options", token: nil)
        guard options.providers?.contains(where: { $0.type != "ldap" }) == true else {
            throw ValidationError("This workspace has no OpenID Connect or SAML provider. Use --user NAME.")
        }
        guard let base = options.publicURL, let url = URL(string: base + "/#/terminal") else {
            throw ClientFailure.refused(
                status: 409, code: "public_url_missing", detail: "An administrator must set the public URL first.")
        }
        return url.absoluteString
    }
}

struct LogoutCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logout", abstract: "End the session that 'roost login' saved, and delete its file.")

    @Option(help: "A PEM file of certificate authorities to trust in addition to the system's.")
    var caFile: String?

    @OptionGroup var session: SessionOption

    func run() async throws {
        try ServerOption.trust(self.caFile)
        guard let file = self.session.saved else { return print("Not signed in.") }
        try await reportingFailures {
            let api = APIClient(servers: try await file.servers())
            do {
                try await api.act("/auth/logout", token: try await file.refresh(with: api).accessToken)
            } catch ClientFailure.refused(let status, let code, _) where status == 401 || code == "user_deactivated" {
                // The session has already ended.
            }
            try await file.remove()
            print("Signed out.")
        }
    }
}

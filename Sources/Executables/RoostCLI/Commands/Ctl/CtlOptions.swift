import ArgumentParser
import Foundation

/// Somebody's session with one cluster; mostly an admin's.
struct CtlSession {
    /// Where the next access token comes from: one is good for 15 minutes.
    enum Source {
        case grant(TokenGrant)
        /// Whoever wrote the file may write a newer token into it.
        case file(String)
    }
    private(set) var api: APIClient
    private(set) var token: String
    private var source: Source
    /// For a request that asks for it again. nil without `--user`.
    private(set) var password: String?

    init(api: APIClient, grant: TokenGrant, password: String? = nil) {
        self.api = api
        self.password = password
        self.token = grant.accessToken
        self.source = .grant(grant)
    }

    init(api: APIClient, tokenFile: String) throws {
        self.api = api
        self.token = try SecretInput.file(tokenFile)
        self.source = .file(tokenFile)
    }

    func report() async throws -> ClusterReport { try await self.api.get("/v1/cluster", token: self.token) }

    /// They are asked only when the operator's own servers fail.
    mutating func addFallbacks(_ servers: [ServerURL]) {
        self.api = APIClient(servers: self.api.servers + servers, timeout: self.api.timeout)
    }

    /// For commands that may outlive their access token.
    mutating func getRenewing<Value: Decodable>(_ path: String) async throws -> Value {
        do {
            return try await self.api.get(path, token: self.token)
        } catch ClientFailure.refused(401, _, _) {
            try await self.renew()
            return try await self.api.get(path, token: self.token)
        }
    }

    mutating func renew() async throws {
        switch self.source {
        case .grant(let old):
            let grant = try await self.api.refresh(old)
            self.source = .grant(grant)
            self.token = grant.accessToken
        case .file(let path): self.token = try SecretInput.file(path)
        }
    }
}

/// What all of `roost ctl` takes.
struct CtlOptions: ParsableArguments {
    @Option(
        name: .customLong("server"),
        help: ServerOption.help
    )
    var servers: [String] = []

    @Option(help: "A PEM file of certificate authorities to trust in addition to the system's.", completion: .file())
    var caFile: String?

    @Option(
        help: "A file that contains a script token or an administrator's access token, mode 0600.", completion: .file())
    var tokenFile: String?

    @Option(help: "The username of the administrator to sign in as.")
    var user: String?

    @Option(
        help: "A file that contains the password for --user, mode 0600. If omitted, you are prompted.",
        completion: .file())
    var passwordFile: String?

    @OptionGroup var code: CodeOption
    @OptionGroup var login: SessionOption

    @Flag(help: "Print JSON.")
    var json = false

    func validate() throws {
        guard self.code.isPrompted || self.user != nil else {
            throw ValidationError("--totp and --totp-file require --user.")
        }
        guard self.passwordFile == nil || self.user != nil else {
            throw ValidationError("--password-file requires --user.")
        }
        guard self.login.sessionFile == nil || self.user == nil && self.tokenFile == nil else {
            throw ValidationError("--session-file cannot be used with --user or --token-file.")
        }
    }

    private var tokenPath: String? { self.tokenFile ?? ProcessInfo.processInfo.environment["ROOST_TOKEN_FILE"] }

    func session() async throws -> CtlSession {
        try ServerOption.trust(self.caFile)
        // A malformed URL is reported before missing credentials are.
        _ = try ServerOption.parse(self.servers)
        if let user = self.user {
            let api = APIClient(servers: try await ServerOption.resolve(self.servers))
            let password =
                try self.passwordFile.map { try SecretInput.file($0) }
                ?? SecretInput.terminal(prompt: "Password for \(user): ")
            let grant = try await api.signIn(user: user, password: password, code: self.code)
            return CtlSession(api: api, grant: grant, password: password)
        }
        if let path = self.tokenPath, self.login.sessionFile == nil {
            return try CtlSession(
                api: APIClient(servers: try await ServerOption.resolve(self.servers)), tokenFile: path)
        }
        guard let file = self.login.saved else {
            throw ValidationError("No credentials: use --token-file FILE or --user NAME, or run 'roost login'.")
        }
        let saved = try await file.client(servers: self.servers)
        return CtlSession(api: saved, grant: try await file.refresh(with: saved))
    }

    func print(_ value: some Encodable) throws { try Self.print(value) }

    static func print(_ value: some Encodable) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        Swift.print(String(decoding: try encoder.encode(value), as: UTF8.self))
    }
}

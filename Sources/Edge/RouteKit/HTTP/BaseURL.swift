import ChatModel
import ChatService
import HTTPTypes
import Hummingbird
import UseCases

/// The start of the URLs that a node hands out, such as `https://example.com/chat`.
package struct BaseURL: Hashable, Sendable, CustomStringConvertible {
    package let scheme: String
    /// Host and port.
    package let authority: String
    /// The prefix that a proxy removes. Empty, or with a slash at the start and none at the end.
    package let path: String

    package var origin: String { "\(self.scheme)://\(self.authority)" }
    package var description: String { self.origin + self.path }

    /// Parses the setting `public_url` or a node's `--public-url`, and normalizes it as a client does for `Host`.
    package init?(_ url: String?) {
        let parts = url?.split(separator: "/") ?? []
        guard parts.count >= 2 else { return nil }
        self.scheme = parts[0].dropLast().lowercased()
        let defaultPort = self.scheme == "https" ? ":443" : ":80"
        self.authority = (parts[1].hasSuffix(defaultPort) ? parts[1].dropLast(defaultPort.count) : parts[1])
            .lowercased()
        self.path = parts.dropFirst(2).map { "/\($0)" }.joined()
    }

    /// The base at which the sender of a request reaches the cluster.
    ///
    /// That is `publicURL` if the request came through it. A client that connects to a node directly stays there: it may
    /// have no route to the public address, and the web client may load files only from its own origin and the nodes.
    package init(of head: HTTPRequest, from source: RequestSource, publicURL: BaseURL?, nodes: NodeOrigins) {
        let host = head.authority ?? "localhost"
        let node = nodes.all.lazy.compactMap { BaseURL($0) }.first { $0.hasAuthority(host) }
        if let publicURL,
            publicURL.hasAuthority(host) || node == nil && (source.isForwarded || publicURL.hasHostName(host))
        {
            self = publicURL
            return
        }
        let page = BaseURL(head.headerFields[.origin]).flatMap { $0.isWeb && $0.hasAuthority(host) ? $0 : nil }
        self.scheme = node?.scheme ?? page?.scheme ?? source.scheme ?? head.scheme ?? "http"
        self.authority = host
        self.path = ""
    }

    private var isWeb: Bool { self.scheme == "http" || self.scheme == "https" }

    private func hasAuthority(_ host: String) -> Bool {
        BaseURL("\(self.scheme)://\(host)")?.authority == self.authority
    }

    /// Whether `host` is this authority without its port, which is what nginx's `$host` passes on.
    private func hasHostName(_ host: String) -> Bool { self.authority.hasPrefix(host.lowercased() + ":") }
}

extension ChatActions {
    /// The workspace's setting `public_url`.
    package var configuredBaseURL: BaseURL? { BaseURL(self.chat.directory.workspace.publicURL) }

    /// For URLs that the caller itself will use.
    package func baseURL(_ request: Request, _ context: RestContext) -> BaseURL {
        BaseURL(
            of: request.head, from: context.source, publicURL: self.configuredBaseURL,
            nodes: NodeOrigins(self.chat.directory.registry))
    }

    /// For URLs that the caller passes on, such as invites and incoming webhooks. Has no slash at the end.
    package func publicURL(_ call: RestCall) -> String {
        (self.configuredBaseURL ?? self.baseURL(call.request, call.context)).description
    }
}

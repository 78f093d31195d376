import HTTPTypes
import Hummingbird
import RouteKit
import SignOn

/// Reads and writes the cookies of sign-on flows.
enum FlowCookies {
    /// Abandoned flows must not fill the request's headers.
    private static let countMax = 8

    /// Browsers send the oldest first.
    static func read(_ request: Request) -> [FlowCookie] {
        request.headers[values: .cookie].flatMap { $0.split(separator: ";") }.compactMap { pair in
            let parts = pair.trimmingSpaces.split(separator: "=", maxSplits: 1)
            guard parts.count == 2, parts[0].hasPrefix(FlowCookie.prefix) else { return nil }
            return FlowCookie(name: String(parts[0]), value: String(parts[1]))
        }
    }

    /// `Lax`, because a browser does not send a `Strict` cookie on the way back from the provider.
    static func set(_ cookie: FlowCookie, in answer: inout RestAnswer, to request: Request, at base: BaseURL) {
        let older = Self.read(request).filter { $0.name != cookie.name }.dropLast(Self.countMax - 1)
        for cookie in [cookie] + older.prefix(Self.countMax).map({ FlowCookie(name: $0.name, value: "") }) {
            // A minute more, for the ticket.
            let seconds = cookie.value.isEmpty ? 0 : SignOnActions.flowSeconds + 60
            let field =
                "\(cookie.name)=\(cookie.value); Path=\(base.path)/auth; Max-Age=\(seconds); HttpOnly; SameSite=Lax"
            answer.headers.append(
                HTTPField(name: .setCookie, value: field + (base.scheme == "https" ? "; Secure" : "")))
        }
    }
}

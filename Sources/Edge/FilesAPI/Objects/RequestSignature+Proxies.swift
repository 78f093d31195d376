import ClusterModel
import ObjectProtocol
import RouteKit

extension RequestSignature {
    /// Verifies a request as it arrived, or else as its sender may have signed it.
    ///
    /// A signature covers the host and the path. A proxy at `publicURL` may replace the host, and removes its path prefix.
    func verify(
        _ request: SignedRequest, behind publicURL: BaseURL?, secret: String, at now: Timestamp
    ) throws(ObjectError) -> ChunkSigning {
        var forms = [(path: request.path, headers: request.headers)]
        if let publicURL {
            let headers = request.headers.filter { $0.name != "host" } + [.init("host", publicURL.authority)]
            // A node signs its URLs without the prefix. An S3 client signs the whole path of the endpoint.
            forms.append((request.path, headers))
            if !publicURL.path.isEmpty { forms.append((publicURL.path + request.path, headers)) }
        }
        // A URL that is signed for GET also allows HEAD, which download tools send first.
        for method in request.method == "HEAD" ? ["HEAD", "GET"] : [request.method] {
            for (path, headers) in forms {
                let signed = SignedRequest(method: method, path: path, query: request.query, headers: headers)
                do throws(ObjectError) {
                    return try self.verify(signed, secret: secret, at: now)
                } catch {
                    guard error.code == .signatureMismatch else { throw error }
                }
            }
        }
        throw ObjectError(.signatureMismatch)
    }
}

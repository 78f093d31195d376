import ChatModel
import ClusterModel

/// The response to the HTTP challenge of an open ACME order. Refused as `notFound` for any other token.
package struct GetChallengeResponse: DirectoryQuery {
    package static let kind = QueryKind.challengeResponse
    package static var result: AnswerCase<String> { .challengeResponse }

    package let token: String

    package init(token: String) { self.token = token }

    package func encode(into writer: inout ByteWriter) { writer.write(self.token) }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.token = try reader.read(max: ManagedCertificate.textBytesMax)
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<String> {
        let responses = machine.directory.certificates.values.flatMap { $0.order?.responses ?? [] }
        guard let response = responses.filter({ $0.utf8.starts(with: "\(self.token).".utf8) }).min() else {
            throw .notFound
        }
        return .answer(response)
    }
}

extension AnswerCase<String> {
    package static var challengeResponse: Self {
        Self(
            wrap: { .challengeResponse($0) },
            unwrap: { if case .challengeResponse(let value) = $0 { value } else { nil } })
    }
}

import HTTPTypes
import Hummingbird
import NIOCore
import ObjectProtocol
import RouteKit
import SlackFormat

extension ObjectCall {
    /// If the body is a multipart form, as Grafana and `curl -F` send it, the same call with only the form's file.
    func unwrappingForm(size: UInt64) -> ObjectCall {
        guard let form = self.request.headers[.contentType].flatMap(MultipartForm.init(contentType:)) else {
            return self
        }
        var head = self.request.head
        head.headerFields[.contentLength] = "\(size)"
        let file = FormFileBytes(body: self.request.body, file: MultipartFile(in: form, size: size))
        return ObjectCall(
            request: Request(head: head, body: RequestBody(asyncSequence: file)), context: self.context,
            signed: self.signed, payload: self.payload, signing: self.signing, grant: self.grant, actor: self.actor)
    }
}

private struct FormFileBytes: AsyncSequence, Sendable {
    let body: RequestBody
    let file: MultipartFile

    struct AsyncIterator: AsyncIteratorProtocol {
        var body: RequestBody.AsyncIterator
        var file: MultipartFile

        mutating func next() async throws -> ByteBuffer? {
            do {
                while let buffer = try await self.body.next() {
                    let bytes = try self.file.take(Array(buffer.readableBytesView))
                    if !bytes.isEmpty { return ByteBuffer(bytes: bytes) }
                }
                try self.file.finish()
                return nil
            } catch let invalid as MultipartFile.Invalid {
                throw ObjectError(.incompleteBody, invalid.detail)
            }
        }
    }

    func makeAsyncIterator() -> AsyncIterator { AsyncIterator(body: self.body.makeAsyncIterator(), file: self.file) }
}

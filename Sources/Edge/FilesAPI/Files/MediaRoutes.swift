import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import UseCases

// Pictures that everybody sees: those of people, and custom emoji.

extension RestService {
    var mediaRoutes: [RestRoute] {
        [RestRoute(.get, "/media/:id", .open, doc: .getMedia) { try await self.media($0) }]
    }

    /// The id is all that protects a picture, and it never names other bytes: whoever has loaded it may keep it.
    private func media(_ call: RestCall) async throws -> RestAnswer {
        let (file, pieces) = try await self.answer(GetFilePieces(try self.fileID(call), for: nil), .local)
        if case .channel = file.home { throw Problem(.notFound) }
        switch file.state {
        case .clean: break
        case .scanning: throw Problem(.scanning)
        case .pending, .infected, .unscanned: throw Problem(.notFound)
        }
        // People's pictures are shown small, and may be photographs of many megabytes.
        let preview = file.home == .workspace ? nil : file.preview
        let type = preview?.contentType ?? file.contentType
        let chunks = preview?.chunks ?? pieces.flatMap(\.chunks)
        guard FileHeaders.isPicture(type) else { throw Problem(.notFound) }
        var answer = RestAnswer(status: .ok, contentType: type, body: [])
        answer.headers = FileHeaders.fields(contentType: type, name: nil)
        answer.headers[.cacheControl] = "public, max-age=31536000, immutable"
        let size = chunks.reduce(0) { $0 + UInt64($1.size) }
        guard call.request.method != .head else {
            answer.stream = ResponseBody(contentLength: Int(size)) { try await $0.finish(nil) }
            return answer
        }
        guard let place = try await self.pictureTransfers.wait(for: file.uploader) else { throw Problem(.overloaded) }
        let output = try await FileOutput(chunks, 0..<size, of: file.id.shard, from: try self.files.chunks())
        answer.stream = output.body(
            place, TransferWatch(call.context.channel, patience: self.settings.transferPatience))
        return answer
    }
}

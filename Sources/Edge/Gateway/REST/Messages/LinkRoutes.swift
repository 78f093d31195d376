import ChatModel
import ChatService
import ClientProtocol
import Hummingbird

// What the pages behind links say of themselves.

extension RestService {
    var linkRoutes: [RestRoute] {
        [RestRoute(.get, "/v1/links/preview", .bearer, doc: .previewLink) { try await self.previewLink($0) }]
    }

    private func previewLink(_ call: RestCall) async throws -> RestAnswer {
        guard let url = call.query["url"], !url.isEmpty else {
            throw Problem([FieldError(field: "url", detail: "is required")])
        }
        guard ["http://", "https://"].contains(where: url.lowercased().hasPrefix) else {
            throw Problem([FieldError(field: "url", detail: "must start with http:// or https://")])
        }
        // A guest is an outsider, and must not read pages of the internal network.
        let allowsPrivate = try call.actor.role > .guest
        // Most links have none, and browsers show each 404 as an error of the page.
        guard let preview = await self.settings.links?.preview(of: url, allowsPrivate: allowsPrivate) else {
            return .noContent
        }
        return .json { writer in
            writer.beginObject()
            writer.field("url", url)
            writer.field("title", preview.title)
            writer.field("description", preview.about)
            writer.field("site_name", preview.site)
            writer.endObject()
        }
    }
}

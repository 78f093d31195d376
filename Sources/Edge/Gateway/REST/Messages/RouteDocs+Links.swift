import ChatModel
import ClientProtocol

extension RouteDoc {
    static let previewLink = RouteDoc(
        "previewLink", .messages, "Get a link preview.",
        [.required("url", .text(pattern: "^[Hh][Tt][Tt][Pp][Ss]?://"), "The URL, as it appears in the message.")],
        answers: [
            .ok(
                .object([
                    .init("url", .text), .init("title", .text), .init("description", .nullable(.text)),
                    .init("site_name", .text),
                ])),
            .init(
                status: 204,
                summary: "No preview: the page has no metadata or cannot be fetched, or previews are disabled.",
                schema: nil,
                contentType: ""),
        ])
}

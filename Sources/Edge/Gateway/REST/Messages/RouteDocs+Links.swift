import ChatModel
import ClientProtocol

extension RouteDoc {
    static let previewLink = RouteDoc(
        "previewLink", .messages, "What the page behind a link says of itself.",
        [.required("url", .text(pattern: "^[Hh][Tt][Tt][Pp][Ss]?://"), "The link, as a message has it.")],
        answers: [
            .ok(
                .object([
                    .init("url", .text), .init("title", .text), .init("description", .nullable(.text)),
                    .init("site_name", .text),
                ])),
            .init(
                status: 204, summary: "It says nothing, or can not be read, or previews are off.", schema: nil,
                contentType: ""),
        ])
}

import ClientProtocol
import RouteKit

// What the contract says of link previews and foreign pictures.

extension RouteDoc {
    private static let linkedURL = Parameter.required(
        "url", .text(pattern: "^[Hh][Tt][Tt][Pp][Ss]?://"), "The URL, as it appears in the message.")
    private static let linkImageURL = Schema.described(
        .uri, "The image's URL on the node. It needs no access token and is valid for at least an hour.")

    static let previewLink = RouteDoc(
        "previewLink", .messages, "Get a link preview.", [Self.linkedURL],
        answers: [
            .ok(
                .object([
                    .init("url", .text), .init("title", .text), .init("description", .nullable(.text)),
                    .init("site_name", .text),
                    .init("is_image", .described(.bool, "True if the link leads to an image instead of a page.")),
                    .init("image_url", .nullable(Self.linkImageURL)), .init("image_width", .nullable(.count)),
                    .init("image_height", .nullable(.count)),
                ])),
            .init(
                status: 204,
                summary: "No preview: the page has no metadata or cannot be fetched, or previews are disabled.",
                schema: nil,
                contentType: ""),
        ],
        description: """
            The node fetches the page, so the reader's browser does not contact the site. It reads the first 2 \
            MiB, follows up to 8 redirects within 5 seconds, runs no scripts, and caches the result for an hour. \
            It fetches no private address except those in `--preview-allow`, and none for a guest.
            """)

    static let getLinkImage = RouteDoc(
        "getLinkImage", .messages, "Get a URL on the node for an image on another site.", [Self.linkedURL],
        answers: [
            .ok(
                .object([
                    .init("image_url", Self.linkImageURL), .init("image_width", .count), .init("image_height", .count),
                ])),
            .init(
                status: 204, summary: "No image: it cannot be fetched or decoded, or previews are disabled.",
                schema: nil, contentType: ""),
        ],
        description: """
            The node fetches images of up to 10 MiB, and serves a thumbnail that it has encoded itself. SVG is \
            not supported. The URL ends with the session that asked for it.
            """)

    static let downloadLinkImage = RouteDoc(
        "downloadLinkImage", .messages, "Download the node's copy of an image on another site. This is `image_url`.",
        [Self.linkedURL, .required("token", .text, "The signature of the URL.")],
        answers: [.init(status: 200, summary: "The image.", schema: .text, contentType: "image/*")],
        refusals: [.forbidden, .notFound, .unavailable, .notReady])
}

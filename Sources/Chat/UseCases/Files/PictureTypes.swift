/// The content types of images that every browser shows. Only these can be an avatar or an emoji.
package enum PictureTypes {
    private static let all: Set = ["image/png", "image/jpeg", "image/gif", "image/webp", "image/avif"]

    package static func contains(_ contentType: String) -> Bool { Self.all.contains(contentType) }
}

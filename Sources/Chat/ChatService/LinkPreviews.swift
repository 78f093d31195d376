/// What a page on the web says of itself, for who sees a link to it.
package protocol LinkPreviews: Sendable {
    /// - Parameter allowsPrivate: whether the private addresses that the operator allows may be read.
    /// - Returns: nil where the page can not be read, may not be read, or says nothing of itself.
    func preview(of url: String, allowsPrivate: Bool) async -> LinkPreview?
}

package struct LinkPreview: Hashable, Sendable {
    package let title: String
    package let about: String?
    /// The site's own name; its host where it has none.
    package let site: String

    package init(title: String, about: String?, site: String) {
        self.title = title
        self.about = about
        self.site = site
    }
}

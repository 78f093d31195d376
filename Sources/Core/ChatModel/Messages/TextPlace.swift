/// A part of a text, in UTF-16 units, as browsers count.
package struct TextPlace: Hashable, Sendable {
    package let offset: Int
    package let length: Int

    package init(offset: Int, length: Int) {
        self.offset = offset
        self.length = length
    }
}

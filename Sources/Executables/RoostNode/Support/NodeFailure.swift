/// A reason to exit with status 1, in words for the person who started the node.
package struct NodeFailure: Error, CustomStringConvertible {
    package let description: String
    package init(_ description: String) { self.description = description }
}

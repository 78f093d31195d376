import Foundation

/// What the node and the commands share as one program.
package enum Roost {
    package static func complain(_ message: String) {
        FileHandle.standardError.write(Data("roost: \(message)\n".utf8))
    }
}

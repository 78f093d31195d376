import Foundation
import Membership

/// `roost node reset-password` as the running node sees it: a file in its data directory, and a file with the result.
///
/// Only the password's hash is written. The command prints the password itself.
package struct PasswordResetRequest: Sendable {
    package struct Order: Codable, Sendable {
        /// Tells the result from that of another order.
        var id = UUID()
        /// The order of a command that was killed must not run at some later start.
        var expires = Date.now + 30
        let username: String
        let passwordHash: String
        let raisesDataVersion: Bool

        package init(username: String, passwordHash: String, raisesDataVersion: Bool) {
            self.username = username
            self.passwordHash = passwordHash
            self.raisesDataVersion = raisesDataVersion
        }
    }

    package struct Result: Codable, Sendable {
        let id: UUID
        /// nil if the password was reset.
        package let failure: String?
        /// The providers whose identities were removed, and those that stay. nil from an older node.
        package var unlinked: [String]?
        package var kept: [String]?
    }

    let path: String
    private var resultPath: String { self.path + ".result" }

    package init(dataDirectory: String) { self.path = dataDirectory + "/reset-password" }

    package func write(_ order: Order) throws {
        try DurableFile.replace(self.path, with: [UInt8](JSONEncoder().encode(order)))
    }
    func write(_ result: Result) throws {
        try DurableFile.replace(self.resultPath, with: [UInt8](JSONEncoder().encode(result)))
    }

    var isPending: Bool { access(self.path, F_OK) == 0 }

    /// The pending order, once.
    func take() throws -> Order? {
        // Whoever removes the file first owns the order: the command withdraws it in the same way.
        guard let data = FileManager.default.contents(atPath: self.path),
            unlink(self.path) == 0
        else { return nil }
        let order = try JSONDecoder().decode(Order.self, from: data.prefix(65_536))
        guard order.expires > .now else {
            throw NodeFailure("the password reset request has expired; run the command again")
        }
        return order
    }

    /// - Returns: false if a node has already taken the order.
    package func withdraw() -> Bool { unlink(self.path) == 0 }

    /// The result of this order, once.
    package func takeResult(of order: Order) throws -> Result? {
        guard let data = FileManager.default.contents(atPath: self.resultPath) else { return nil }
        let result = try JSONDecoder().decode(Result.self, from: data)
        guard result.id == order.id else { return nil }
        unlink(self.resultPath)
        return result
    }
}

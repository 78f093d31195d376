import ArgumentParser
import ChatModel
import Foundation
import Identity
import RoostNode

struct ResetPasswordCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset-password",
        abstract: "Give a user a new random password, and remove their second factors and linked identities.",
        discussion: """
            Run this on the machine of any running node, as the owner of its data directory or as root. It signs the \
            user out everywhere, writes an audit entry and prints the new password as its last line. A link to an LDAP \
            directory stays.
            """)

    @Option(help: ArgumentHelp("The running node's data directory.", valueName: "dir"))
    var data = "./roost-data"
    @Option(help: ArgumentHelp("The username.", valueName: "name"))
    var user: String
    @Flag(help: "Raise a cluster from data version 1, which cannot change passwords, to 2. This cannot be undone.")
    var raiseDataVersion = false

    func run() async throws {
        guard (1...FormLimits.nameBytesMax).contains(self.user.utf8.count) else {
            throw UsageError("--user: a username has 1 to \(FormLimits.nameBytesMax) bytes")
        }
        try DataDirectory.actAsOwner(of: self.data)
        guard FileManager.default.fileExists(atPath: self.data + "/identity") else {
            throw UsageError("--data: \(self.data) does not belong to a cluster")
        }
        let password = Self.randomPassword()
        let hasher = PasswordHasher(threadCount: 1)
        let hash = try await hasher.hash(password)
        await hasher.shutDown()
        let result = try await self.submit(
            PasswordResetRequest.Order(
                username: self.user, passwordHash: hash, raisesDataVersion: self.raiseDataVersion))
        for provider in result.unlinked ?? [] {
            print("Unlinked the identity at \(provider). Its owner can link it again.")
        }
        for provider in result.kept ?? [] {
            print(
                "The identity at \(provider) still signs in, because LDAP or SCIM manages the account through it. "
                    + "If it is not the owner's, an administrator must unlink it."
            )
        }
        print("New password for \(self.user):")
        print(password)
    }

    private func submit(_ order: PasswordResetRequest.Order) async throws -> PasswordResetRequest.Result {
        let request = PasswordResetRequest(dataDirectory: self.data)
        try request.write(order)
        for tenths in 0..<400 {
            if let result = try request.takeResult(of: order) {
                if let failure = result.failure { throw NodeFailure(failure) }
                return result
            }
            if tenths == 50, request.withdraw() {
                throw NodeFailure("no node is running with \(self.data), or it is still starting; nothing was changed")
            }
            try await Task.sleep(for: .milliseconds(100))
        }
        throw NodeFailure("the node did not confirm the reset within 40 s; check its log and run the command again")
    }

    /// 120 random bits, in characters that are hard to confuse.
    private static func randomPassword() -> String {
        let alphabet = Array("abcdefghijkmnpqrstuvwxyz23456789")
        return String((0..<24).map { _ in alphabet[.random(in: alphabet.indices)] })
    }
}

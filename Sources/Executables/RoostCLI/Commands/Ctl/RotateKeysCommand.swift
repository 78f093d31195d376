import ArgumentParser
import Foundation
import NIOHTTP1

struct KeysCommand: ParsableCommand {
    static let configuration: CommandConfiguration = .ctl(
        "keys", "Replace the signing keys.", arguments: "<subcommand>", example: "rotate",
        subcommands: [RotateKeysCommand.self])

    func run() throws { throw CtlHelp.missingSubcommand(of: Self.self) }
}

struct RotationOption: ParsableArguments {
    @Flag(help: "End all old keys at once. This signs everybody out, and ends bots' and scripts' tokens.")
    var now = false
}

/// `roost ctl keys rotate`: replaces the keys that sign tokens, URLs, cursors and links.
struct RotateKeysCommand: CtlSubcommand {
    static let configuration: CommandConfiguration = .ctl(
        "keys rotate", "Replace the signing keys.",
        details: "Old signatures stay valid until they expire. After a theft, add --now.", example: "--user ada")

    private struct Rotation: Codable {
        let keyID: String
        let now: Bool

        enum CodingKeys: String, CodingKey {
            case keyID = "key_id"
            case now
        }
    }

    @OptionGroup(title: CtlHelp.ownTitle) var oldKeys: RotationOption
    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

    func run() async throws {
        let session: CtlSession = try await self.options.session()
        let body: Data = try JSONEncoder().encode(["now": self.oldKeys.now])
        let rotation: Rotation
        do {
            rotation = try session.api.decode(
                try await session.api.request(.POST, "/v1/cluster/keys/rotate", token: session.token, body: body))
        } catch ClientFailure.refused(404, _, _) {
            throw ClientFailure.refused(
                status: 404, code: "not_found",
                detail:
                    "this node's release cannot rotate keys; upgrade all nodes, then run 'roost ctl upgrade finalize'")
        }
        guard !self.options.json else { return try self.options.print(rotation) }
        print("signing key \(rotation.keyID)")
        guard self.oldKeys.now else {
            return print("Old signatures stay valid until they expire. Only 'keys rotate --now' stops a thief.")
        }
        print(
            """
            All old keys have ended, and everybody must sign in again.
            Bots, apps and scripts need new tokens. Invites and links in mails no longer work.
            Go on with "A key or a disk was stolen" in the runbook.
            """)
    }
}

extension ClusterReport {
    /// A line for each set of cluster keys. The nodes are named only if they differ.
    var clusterKeyLines: [String] {
        let holders: [Node] = self.nodes.filter { $0.clusterKeys?.isEmpty == false }
        let groups: [String: [Node]] = Dictionary(grouping: holders) {
            ($0.clusterKeys ?? []).joined(separator: "  also accepted ")
        }
        return groups.sorted { $0.key < $1.key }.map { keys, nodes in
            "cluster key \(keys)" + (groups.count > 1 ? "  on " + nodes.map(\.name).joined(separator: ", ") : "")
        }
    }
}

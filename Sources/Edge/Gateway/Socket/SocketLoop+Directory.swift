// Changes of user groups and of the workspace's settings. Each node finds them in its own copy of the directory.

import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

/// What sockets know of the directory.
struct AnnouncedDirectory: Sendable, Equatable {
    /// The snapshot's own array, which makes a comparison one of two pointers while nothing changes.
    let groups: [UserGroup]
    let workspace: WorkspaceSummary

    init(_ directory: DirectorySnapshot) {
        self.groups = directory.userGroups
        self.workspace = WorkspaceSummary(directory)
    }
}

extension SocketLoop {
    func announceDirectoryChanges() {
        let directory = self.services.service.directory
        guard directory.secrets != nil else { return }
        let before = self.announcedDirectory
        self.announcedDirectory = AnnouncedDirectory(directory)
        guard let before, before != self.announcedDirectory else { return }
        self.inSlices(self.sockets.values.filter(\.hasEntered), Self.announcement(from: before, to: directory))
    }

    /// A socket misses the announcements between the reading of its `ready` and its entry.
    func announceDirectoryChanges(since listed: AnnouncedDirectory, to socket: ClientSocket) {
        let directory = self.services.service.directory
        guard socket.hasEntered, listed != AnnouncedDirectory(directory) else { return }
        Self.announcement(from: listed, to: directory)(socket)
    }

    /// For a former guest, who was shown none.
    func announceGroups(of directory: DirectorySnapshot, to socket: ClientSocket) {
        guard socket.hasEntered else { return }
        for group in directory.userGroups {
            socket.step(.news(ServerFrame.groupUpdated(group.summary(isMember: group.contains(socket.user)))))
        }
    }

    private static func announcement(
        from before: AnnouncedDirectory, to directory: DirectorySnapshot
    ) -> (ClientSocket) -> Void {
        let now = AnnouncedDirectory(directory)
        let workspace = now.workspace == before.workspace ? nil : ServerFrame.workspaceUpdated(now.workspace)
        let old = Dictionary(uniqueKeysWithValues: before.groups.map { ($0.id, $0) })
        let removals = Set(old.keys).subtracting(now.groups.map(\.id)).map(ServerFrame.groupRemoved)
        let updates = now.groups.filter { old[$0.id] != $0 }.map { group in
            (
                group: group, inside: ServerFrame.groupUpdated(group.summary(isMember: true)),
                outside: ServerFrame.groupUpdated(group.summary(isMember: false))
            )
        }
        return { socket in
            if let workspace, socket.lists.contains(.workspace) { socket.step(.news(workspace)) }
            guard directory.showsUserGroups(to: socket.user) else { return }
            for frame in removals { socket.step(.news(frame)) }
            for update in updates {
                socket.step(.news(update.group.contains(socket.user) ? update.inside : update.outside))
            }
        }
    }
}

extension DirectorySnapshot {
    /// Guests see none.
    func showsUserGroups(to user: UserID) -> Bool { self.accounts[user].map { $0.role > .guest } ?? false }
}

extension WorkspaceSummary {
    init(_ directory: DirectorySnapshot) {
        self.init(directory.workspace, directory.registration, version: directory.registry.activeVersion)
    }
}

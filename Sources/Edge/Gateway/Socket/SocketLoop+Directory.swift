import ChatMachine
import ChatModel
import ChatService
import ClientProtocol

extension SocketLoop {
    /// Sends changed and deleted user groups to everybody but guests.
    func announceGroupChanges() {
        let directory = self.services.service.directory
        guard directory.secrets != nil else { return }
        let (before, groups) = (self.announcedGroups, directory.userGroups)
        // Keeping the snapshot's own array makes the next comparison one of two pointers.
        self.announcedGroups = groups
        guard let before, before != groups else { return }

        let old = Dictionary(uniqueKeysWithValues: before.map { ($0.id, $0) })
        let removals = Set(old.keys).subtracting(groups.map(\.id)).map(ServerFrame.groupRemoved)
        let updates = groups.filter { old[$0.id] != $0 }.map { group in
            (
                group: group, inside: ServerFrame.groupUpdated(group.summary(isMember: true)),
                outside: ServerFrame.groupUpdated(group.summary(isMember: false))
            )
        }
        self.inSlices(self.sockets.values.filter(\.hasEntered)) { socket in
            guard let account = directory.accounts[socket.user], account.role > .guest else { return }
            for frame in removals { socket.step(.news(frame)) }
            for update in updates {
                socket.step(.news(update.group.contains(account.id) ? update.inside : update.outside))
            }
        }
    }
}

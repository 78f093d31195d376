import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Synchronization
import Testing

@Suite struct PostponedFrameTests {
    @Test func `a frame that has waited for the directory acts with the role that it then has`() async throws {
        try await SocketScene.run { scene in
            let anna = scene.service.addUser("anna")
            let general = scene.service.addChannel("general", of: [anna])
            let (client, _) = try await scene.enter(anna)
            // The first account of a directory is an administrator, and the socket's token is a member's.
            let (newer, name) = (MachineService(), UniqueName(kind: .user, name: "anna"))
            newer.apply(ReserveAccount(name, anna, displayName: "anna", invite: nil))
            newer.apply(ConfirmName(name, .user(anna)))
            let accounts: AccountTable = newer.directory.accounts
            scene.service.state.withLock { $0.newerAccounts = accounts }

            try await client.say(#"{"type":"send","ref":1,"channel_id":"\#(general)","text":"hi","client_id":"a"}"#)
            _ = try await client.read("ok")
            let author: Principal? = scene.service.state.withLock { $0.lastAuthor }
            #expect(author?.role == .admin)
            await client.close()
        }
    }
}

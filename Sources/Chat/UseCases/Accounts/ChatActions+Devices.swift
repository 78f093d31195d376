import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension ChatActions {
    /// Stores a push device in the user's shard, then claims its address in the directory. A retry finds the same device.
    ///
    /// - Parameter error: why this node cannot send to the device's platform.
    package func registerDevice(at address: PushAddress, error: String?, by actor: Principal) async throws -> PushDevice
    {
        try await self.performRepeatedly(
            RegisterDevice(actor.user, session: actor.session, id: self.newID(), address: address, error: error))
        let devices = try await self.answer(ListDevices(actor.user))
        // Its session may have ended meanwhile.
        guard let device = devices.first(where: { $0.address.isSameDevice(as: address) }) else {
            throw Problem(.notFound)
        }
        // Until the upgrade is finalized the directory has no claims. It collects them then.
        if self.hasFifthVersion {
            try await self.performRepeatedly(ClaimPushAddress(PushClaim(device, of: actor.user)))
        }
        return device
    }
}

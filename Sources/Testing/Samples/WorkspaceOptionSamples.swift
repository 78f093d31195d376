import ChatMachine
import ChatModel
import ClusterModel

extension ValueGenerator {
    /// Workspace options, default channels and the check of an invite.
    static var workspaceOptionSamples: [Sample] {
        func half(_ byte: UInt64) -> UInt64 { byte &* 0x0101_0101_0101_0101 }
        let channel = ChannelID(high: half(1), low: half(1))
        let person = UserID(high: half(2), low: half(2))
        let actor = Principal(user: person, role: .member, session: SessionID(high: half(3), low: half(3)))
        let options: [WorkspaceOption] = [
            .set(\.defaultChannels, [channel]), .set(\.secondFactor, .admins), .set(\.pushText, .never),
        ]
        var settings = WorkspaceSettings.initial.setting([.set(\.pushText, .always)])
        settings.registration = .open
        return [
            Sample("configureWorkspace", ConfigureWorkspace(options: options, by: actor)),
            Sample("joinDefaultChannel", ShardEffect.joinDefaultChannel(channel, person)),
            Sample("workspaceWithOptions", CommandResult.workspace(settings)),
            Sample("workspaceWithOptions", QueryAnswer.workspace(settings)),
            Sample("checkInvite", CheckInvite(InviteID(high: half(4), low: half(4)))),
        ]
    }
}

import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Fanout
import Foundation
import Identity
import Logging
import NIOCore
import RouteKit

/// What all sockets of a node share. Thread-safe.
struct SocketServices: Sendable {
    /// Frames of one user on one event loop.
    static let framePolicy = RatePolicy(name: "frames", capacity: 600, windowMilliseconds: 10_000)
    /// Refused frames of one user before 4029.
    static let patiencePolicy = RatePolicy(name: "patience", capacity: 300, windowMilliseconds: 30_000)

    let settings: SocketSettings
    let rateLimits: Bool
    let service: any ChatService
    let authenticator: Authenticator
    let hub: FanoutHub
    let sessions: SessionTable
    let logger: Logger
    /// Work that waits for shards; the server awaits its end.
    let jobs: AsyncStream<@Sendable () async -> Void>.Continuation

    /// Both clocks now.
    static func now() -> SocketTime {
        // Not by `timespec`: which module shows its members differs between debug and release builds.
        SocketTime(
            uptime: Int64(NIODeadline.now().uptimeNanoseconds / 1_000_000),
            wall: Timestamp(milliseconds: Int64(Date().timeIntervalSince1970 * 1_000)))
    }

    func run(_ job: @escaping @Sendable () async -> Void) {
        self.jobs.yield(job)
    }

    /// The answer of a channel query in the viewer's own words, for several channels of any shards.
    ///
    /// - Returns: only the channels that the viewer is a member of, in the order of `channels`.
    func states(of channels: [ChannelID], viewer: Principal) async throws(ServiceError) -> [ChannelView] {
        let found = try await self.ownChannels(channels, viewer: viewer)
        guard found.unavailable.isEmpty else { throw .unavailable(retryAfterSeconds: 1) }
        return found.available.channels
    }

    /// The same without the channels of unavailable shards, and the threads that the viewer follows in them that have
    /// unread replies, at most `GetOwnChannels.unreadThreadsMax`.
    func ownChannels(
        _ channels: [ChannelID], viewer: Principal, consistency: Consistency = .linearizable
    ) async throws(ServiceError) -> Partial<GetOwnChannels.Answer> {
        let service = self.service
        let version = service.directory.registry.activeVersion
        let groups = service.groupedByShard(channels).flatMap { Self.slices(of: $0, max: 200) }
        let answers = try await service.askAvailable(groups) { group throws(ServiceError) -> GetOwnChannels.Answer in
            do throws(ServiceError) {
                guard version >= .second else {
                    return (try await service.answer(GetChannels(group, viewer: viewer), consistency: consistency), [])
                }
                return version >= .third
                    ? try await service.answer(GetSidebarChannels(group, viewer: viewer), consistency: consistency)
                    : try await service.answer(GetOwnChannels(group, viewer: viewer), consistency: consistency)
            } catch .refused {
                return ([], [])
            }
        }
        var found: [ChannelID: ChannelView] = [:]
        var unreadThreads: [MessageID] = []
        for own in answers.available {
            for state in own.channels where state.member != nil { found[state.channel.id] = state }
            unreadThreads += own.unreadThreads
        }
        let states = channels.compactMap { found.removeValue(forKey: $0) }
        return Partial(
            (states, Array(unreadThreads.prefix(GetOwnChannels.unreadThreadsMax))), unavailable: answers.unavailable)
    }

    private static func slices(of channels: [ChannelID], max count: Int) -> [[ChannelID]] {
        stride(from: 0, to: channels.count, by: count).map {
            Array(channels[$0..<min($0 + count, channels.count)])
        }
    }

    /// What `ready` says: the user, and the channels with where they stand. nil when there is no such user.
    func sidebar(of actor: Principal) async throws(ServiceError) -> Sidebar? {
        let (user, profile): GetProfile.Answer
        let (channels, settings): GetSidebar.Answer
        do throws(ServiceError) {
            (user, profile) = try await self.service.answer(GetProfile(actor.user))
            (channels, settings) = try await self.service.answer(GetSidebar(actor.user))
        } catch .refused {
            return nil
        }
        let muted = settings.overrides.lazy.filter(\.muted).map(\.channel)
        let own = try await self.ownChannels(channels, viewer: actor)
        return Sidebar(
            user: user, profile: profile, channels: own.available.channels, muted: Set(muted),
            unreadThreads: own.available.unreadThreads, unavailable: own.unavailable)
    }

    struct Sidebar: Sendable {
        let user: UserRecord
        let profile: ProfileExtra
        let channels: [ChannelView]
        let muted: Set<ChannelID>
        let unreadThreads: [MessageID]
        let unavailable: [ChannelID]
    }
}

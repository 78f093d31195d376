import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct SurfaceTests {
    static func surface(_ slot: UInt64, revision: UInt64, _ kind: Surface.Kind = .form) -> Surface {
        Surface(key: .init(kind, slot), bot: user(grace), revision: revision, json: Array("{\"n\":\(revision)}".utf8))
    }

    static func put(_ surface: Surface, seconds: UInt32 = 60, replacing: UInt64? = nil) -> PutSurface {
        PutSurface(user(ada), surface, lifeSeconds: seconds, replacing: replacing)
    }

    static func stored(_ rig: Rig, _ slot: UInt64, _ kind: Surface.Kind = .form) throws -> Surface? {
        guard case .surface(let surface) = try rig.read(GetSurface(user(ada), .init(kind, slot))) else { return nil }
        return surface
    }

    @Test func `a write needs the current revision, and its retry succeeds`() throws {
        var rig = Rig.withRooms()
        let (first, second) = (Self.surface(1, revision: 7), Self.surface(1, revision: 8))
        #expect(rig.apply(Self.put(first, replacing: 0)) == .done)
        #expect(rig.apply(Self.put(first, replacing: 0)) == .done)
        #expect(rig.apply(Self.put(second, replacing: 0)) == .refused(.conflict))
        #expect(rig.apply(Self.put(second, replacing: 7)) == .done)
        #expect(try Self.stored(rig, 1) == second)
        #expect(try Self.stored(rig, 1, .page) == nil)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a surface expires by its last write`() throws {
        var rig = Rig.withRooms()
        rig.apply(Self.put(Self.surface(1, revision: 1), seconds: 10))
        rig.apply(Self.put(Self.surface(1, revision: 2), seconds: 60))
        rig.pass(milliseconds: 30_000)
        rig.apply(TimersDue())
        #expect(try Self.stored(rig, 1) != nil)
        rig.pass(milliseconds: 31_000)
        rig.apply(TimersDue())
        #expect(try Self.stored(rig, 1) == nil)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a new surface displaces the first of its kind to expire`() throws {
        var rig = Rig.withRooms()
        rig.apply(Self.put(Self.surface(1, revision: 1, .page), seconds: 1))
        for slot in 0...UInt64(Surface.Kind.form.countMax) {
            rig.apply(Self.put(Self.surface(slot, revision: 1), seconds: slot == 5 ? 10 : 60))
        }
        #expect(try Self.stored(rig, 5) == nil)
        #expect(try Self.stored(rig, 0) != nil)
        #expect(try Self.stored(rig, 1, .page) != nil)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `deactivation erases all surfaces`() throws {
        var rig = Rig.withRooms()
        rig.apply(Self.put(Self.surface(1, revision: 1, .page)))
        let standing = Standing(role: .member, deactivatedAt: rig.now, version: 1, policy: .keep)
        rig.receive(.setStanding(user(ada), standing), for: .user(user(ada)))
        #expect(try Self.stored(rig, 1, .page) == nil)
        #expect(rig.apply(Self.put(Self.surface(1, revision: 2))) == .refused(.userDeactivated))
        #expect(try rig.restored() == rig.machine)
    }
}

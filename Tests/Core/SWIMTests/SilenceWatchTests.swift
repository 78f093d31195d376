import ClusterModel
import SWIM
import Testing

@Suite struct SilenceWatchTests {
    private let peer = NodeID(high: 1, low: 0)
    private var watch = SilenceWatch()

    init() { self.watch.add(self.peer) }

    private mutating func wait(milliseconds: Int) -> [SilenceWatch.Effect] {
        var effects: [SilenceWatch.Effect] = []
        for _ in 0..<(milliseconds / Detours.tickMilliseconds) { effects += self.watch.tick() }
        return effects
    }

    private mutating func fallSilent() {
        self.watch.sending(to: self.peer)
        _ = self.wait(milliseconds: 5_000)
        #expect(self.watch.isSilent(self.peer))
    }

    @Test mutating func `a peer is pinged twice, and is silent after five seconds`() {
        self.watch.sending(to: self.peer)
        let before = self.wait(milliseconds: 4_750)
        #expect(before == [.ping(self.peer), .ping(self.peer)])
        #expect(!self.watch.isSilent(self.peer))
        let then = self.wait(milliseconds: 250)
        #expect(then == [.fellSilent(self.peer)])
    }

    @Test mutating func `an idle peer is neither pinged nor silent`() {
        let effects = self.wait(milliseconds: 600_000)
        #expect(effects.isEmpty)
        #expect(!self.watch.isSilent(self.peer))
    }

    @Test mutating func `an idle peer has four seconds to respond`() {
        _ = self.wait(milliseconds: 600_000)
        self.watch.sending(to: self.peer)
        let before = self.wait(milliseconds: 3_750)
        #expect(before == [.ping(self.peer), .ping(self.peer)])
        let then = self.wait(milliseconds: 250)
        #expect(then == [.fellSilent(self.peer)])
    }

    @Test mutating func `a response to a peer's message causes no ping`() {
        _ = self.watch.heard(self.peer)
        self.watch.sending(to: self.peer)
        let effects = self.wait(milliseconds: 60_000)
        #expect(effects.isEmpty)
    }

    @Test mutating func `a peer that only responds to pings stays connected`() {
        for _ in 0..<240 {
            self.watch.sending(to: self.peer)
            for effect in self.watch.tick() {
                #expect(effect == .ping(self.peer))
                _ = self.watch.heard(self.peer)
            }
        }
    }

    @Test mutating func `a silence is reported once, and the pings go on`() {
        self.fallSilent()
        let effects = self.wait(milliseconds: 20_000)
        #expect(effects == [SilenceWatch.Effect](repeating: .ping(self.peer), count: 10))
        #expect(self.watch.isSilent(self.peer))
    }

    @Test mutating func `the first message ends a silence, and the next silence takes five seconds again`() {
        self.fallSilent()
        let first = self.watch.heard(self.peer)
        let second = self.watch.heard(self.peer)
        #expect(first && !second)
        #expect(!self.watch.isSilent(self.peer))
        _ = self.watch.tick()
        self.watch.sending(to: self.peer)
        _ = self.wait(milliseconds: 4_750)
        #expect(!self.watch.isSilent(self.peer))
        let then = self.wait(milliseconds: 250)
        #expect(then == [.fellSilent(self.peer)])
    }

    @Test mutating func `a removed peer is forgotten`() {
        self.fallSilent()
        self.watch.remove(self.peer)
        self.watch.sending(to: self.peer)
        let effects = self.wait(milliseconds: 20_000)
        #expect(effects.isEmpty)
        #expect(!self.watch.isSilent(self.peer))
    }
}

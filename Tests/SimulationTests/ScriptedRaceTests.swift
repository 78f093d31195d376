import ChatModel
import ClientProtocol
import ClusterModel
import Testing
import UseCases

@testable import Simulation

/// Races that random faults produce rarely. With its fix taken out, the oracle must report each.
@Suite struct ScriptedRaceTests {
    private func expect(_ verdict: String?, contains words: String, ifPlanted isPlanted: Bool) {
        if isPlanted {
            #expect(verdict?.contains(words) == true, "\(verdict ?? "nothing was found")")
        } else {
            #expect(verdict == nil)
        }
    }

    @Test(arguments: [false, true])
    func `a promotion that waits in a relay does not undo the demotion after it`(isPlanted: Bool) throws {
        let script = try RaceScript(faults: isPlanted ? .sendsNoTickets : [])
        let user: UserID = script.person.id
        script.holdNextCommands(of: try script.routeThroughFollower(of: .directory))
        try script.acknowledged { $0.setRole(.admin, of: user) }
        try script.acknowledged { $0.setRole(.member, of: user) }
        self.expect(script.finish(), contains: "= admin was applied twice", ifPlanted: isPlanted)
    }

    @Test(arguments: [false, true])
    func `a post that a redaction overtakes does not stay`(isPlanted: Bool) throws {
        let script = try RaceScript(faults: isPlanted ? .withholdsSuspensions : [])
        let channel: ChannelID = try script.createChannel(by: script.person)
        script.holdNextCommands(of: try script.routeThroughFollower(of: script.shard(of: channel)))
        script.people.post(in: channel, by: script.person)
        script.pass(.milliseconds(50))
        try script.acknowledged { $0.deactivate(script.person.id, .redact) }
        script.pass(.seconds(1))
        self.expect(script.finish(), contains: "has left", ifPlanted: isPlanted)
    }

    @Test(arguments: [false, true])
    func `a redaction finds a channel whose join is still in an outbox`(isPlanted: Bool) throws {
        let script = try RaceScript(nodes: 5, faults: isPlanted ? .withholdsSuspensions : [])
        let person: SimulatedPeople.Person = script.person
        let others: [Int] = try [.directory, script.shard(of: person.id)].map { try script.leader(of: $0).number }
        var channel: ChannelID
        repeat {
            try #require(script.people.workspace.channels.count < 20)
            channel = try script.createChannel(by: script.people.administrator)
        } while others.contains(try script.leader(of: script.shard(of: channel)).number)
        let source: Int = try script.leader(of: script.shard(of: channel)).number
        script.people.entryNode = try script.leader(of: .directory)
        script.world.late.holds = { kind, sender in kind == .commands && sender == source }
        try script.acknowledged { $0.setMember(true, person.id, of: channel, by: person) }
        try script.acknowledged { $0.post(in: channel, by: person) }
        try script.acknowledged { $0.deactivate(person.id, .redact) }
        script.pass(.seconds(1))
        self.expect(script.finish(), contains: "has left", ifPlanted: isPlanted)
    }

    @Test(arguments: [false, true])
    func `a refused change of an archived channel does not rename it`(isPlanted: Bool) throws {
        let script = try RaceScript(faults: isPlanted ? .passesOnLastError : [])
        let channel: ChannelID = try script.createChannel(by: script.person)
        try script.acknowledged { $0.setArchived(true, channel, by: script.person) }
        script.people.change(channel, name: "other", setsTopic: true, by: script.person)
        self.expect(script.finish(), contains: "= other was applied", ifPlanted: isPlanted)
    }

    @Test func `the retry of a group's creation finds the group if the first request overtakes it`() throws {
        let script = try RaceScript()
        let leader: SimulatedNode = try script.leader(of: .directory)
        let token: String = script.people.administrator.grant.accessToken
        var groups: [UserGroupID?] = []
        script.world.late.holds = { kind, _ in kind == .commands }
        for (number, node) in script.world.nodes.filter({ $0 !== leader }).enumerated() {
            node.frontEnd?.serve { frontEnd in
                let actor: Principal = try await frontEnd.authenticate(token)
                return try await frontEnd.actions.createUserGroup(
                    UserGroupPatch(handle: "team"), by: actor, isRetry: number > 0)
            } completion: {
                groups.append(try? $0.get().id)
            }
            script.pass(.milliseconds(100))
        }
        script.release()
        try script.pass { groups.count == 2 }
        #expect(groups[0] != nil && groups[0] == groups[1])
    }

    @Test func `the peers of a paused node report it after five seconds, and it notices nothing`() throws {
        let script = try RaceScript()
        let nodes: [SimulatedNode] = script.world.nodes
        script.world.pause(nodes[0], for: .seconds(6))
        script.pass(.milliseconds(4_900))
        #expect(nodes.map(\.peers.count) == [2, 2, 2])
        script.pass(.milliseconds(200))
        #expect(nodes.map(\.peers.count) == [2, 1, 1])
        script.pass(.seconds(1))
        #expect(nodes.map(\.peers.count) == [2, 2, 2])
    }
}

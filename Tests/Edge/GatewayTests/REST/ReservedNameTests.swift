import ChatMachine
import ChatModel
import ClusterModel
import HTTPTypes
import JSON
import Testing

/// Creations that meet the reservation of an earlier attempt.
@Suite struct ReservedNameTests {
    typealias World = KeyedPostTests.World
    typealias Operation = InterruptedRequestTests.Operation

    private static let withoutKey: [Operation] = InterruptedRequestTests.others.filter { !$0.canRetry }

    private static func world() async throws -> World {
        let world = try await World()
        world.service.apply(SetActiveVersion(.fifth))
        world.service.settle()
        return world
    }

    @Test(arguments: 0..<3)
    func `a retry without a key is not refused while its name is only reserved`(_ place: Int) async throws {
        let world = try await Self.world()
        let call = try await Self.withoutKey[place].call(world)
        world.service.inject(StepFault(.lostResult, afterSteps: 0))
        #expect(try await call.send(to: world.here).code == "outcome_unknown")
        world.service.inject(nil)
        #expect(try await call.send(to: world.there).code == "unavailable")

        world.service.resolveReservations()
        #expect(try await call.send(to: world.there).status == 201)
        let again = try await call.send(to: world.there)
        #expect(again.code == "name_taken" || again.code == "invite_invalid", "\(again.text)")
    }

    @Test func `a key survives any number of aborts`() async throws {
        let world = try await Self.world()
        let body = #"{"username":"eve","password":"correct horse"}"#
        let call = InterruptedRequestTests.Call(
            method: .post, path: "/auth/register", body: body, token: nil, key: "once")
        for aborts in 0..<12 {
            // Each aborted id costs three commands: reserve, create and release.
            world.service.inject(StepFault(.lostResult, afterSteps: 3 * aborts))
            #expect(try await call.send(to: world.here).code == "outcome_unknown")
            world.service.inject(nil)
            world.service.resolveReservations()
        }
        var ids: Set<String> = []
        for node in [world.there, world.here] {
            let reply = try await call.send(to: node)
            ids.insert(try #require(reply.json["user"]?.asObject?["id"]?.asString, "\(reply.text)"))
        }
        #expect(ids.count == 1 && world.service.reservedNames.isEmpty)
    }

    @Test func `a former username is taken, not reserved`() async throws {
        let world = try await Self.world()
        let renamed = try await world.here.send(
            .put, "/v1/admin/users/\(world.bob.id)/username", #"{"username":"robert"}"#, token: world.ada.access)
        try #require(renamed.status < 300, "\(renamed.text)")
        let body = #"{"username":"bob","password":"correct horse"}"#
        #expect(try await world.here.send(.post, "/auth/register", body).code == "name_taken")
    }
}

import ChatMachine
import ChatService
import ClusterModel
import HTTPTypes
import Testing

/// A node whose copy of the directory is behind.
@Suite struct RestStaleDirectoryTests {
    private let node = RestNode()

    @Test func `a node that is behind accepts a token only for the status`() async throws {
        let ada = try await self.node.register("ada")
        #expect(try await self.node.send(.get, "/v1/users/me", token: ada.access).status == 200)
        self.node.service.directoryCopy = .behind
        #expect(try await self.node.send(.get, "/v1/users/me", token: ada.access).code == "not_ready")
        #expect(try await self.node.send(.get, "/v1/cluster", token: ada.access).status == 200)
        #expect(try await self.node.send(.get, "/v1/cluster", token: "nonsense").status == 401)
    }

    @Test func `a request waits for the copy, and is judged by what it then says`() async throws {
        let ada = try await self.node.register("ada")
        let before = self.node.service.directory
        #expect(try await self.node.send(.post, "/auth/logout", "{}", token: ada.access).status == 204)
        self.node.service.lag(at: before)
        self.node.service.directoryCopy = .catchingUp
        #expect(try await self.node.send(.get, "/v1/users/me", token: ada.access).code == "session_ended")
    }

    @Test func `a node that is behind neither refreshes nor signs in`() async throws {
        let ada = try await self.node.register("ada")
        let bodies: [String: String] = [
            "/auth/refresh": #"{"refresh_token":"\#(ada.refresh)"}"#,
            "/auth/login": #"{"username":"ada","password":"correct horse"}"#,
        ]
        for (path, body) in bodies {
            self.node.service.directoryCopy = .behind
            #expect(try await self.node.send(.post, path, body).code == "not_ready", "\(path)")
            self.node.service.directoryCopy = .current
            #expect(try await self.node.send(.post, path, body).status == 200, "\(path)")
        }
    }

    @Test func `a refresh token is checked with the keys that the copy has after the wait`() async throws {
        self.node.service.apply(SetActiveVersion(.fifth))
        let ada = try await self.node.register("ada")
        let before = self.node.service.directory
        let rotated = try await self.node.send(.post, "/v1/cluster/keys/rotate", #"{"now":true}"#, token: ada.access)
        try #require(rotated.status == 200, "\(rotated.text)")
        self.node.service.lag(at: before)
        self.node.service.directoryCopy = .catchingUp
        let body = #"{"refresh_token":"\#(ada.refresh)"}"#
        #expect(try await self.node.send(.post, "/auth/refresh", body).code == "invalid_refresh_token")
    }

    @Test func `the new password is no second guess for a session that has changed none`() async throws {
        let ada = try await self.node.register("ada")
        let body = #"{"current_password":"a guess","new_password":"correct horse"}"#
        #expect(try await self.node.send(.put, "/v1/users/me/password", body, token: ada.access).status == 422)
    }

    @Test func `a change of password can be repeated`() async throws {
        let ada = try await self.node.register("ada")
        let body = #"{"current_password":"correct horse","new_password":"another long one"}"#
        for _ in 0..<2 {
            #expect(try await self.node.send(.put, "/v1/users/me/password", body, token: ada.access).status == 204)
        }
    }
}

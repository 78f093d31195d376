import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension SocketLoop {
    /// Closes an open socket whose session lacks a second factor that the workspace requires.
    func checkSecondFactor(of socket: ClientSocket, as actor: Principal) {
        let service = self.services.service
        guard socket.isOpen, service.directory.lacksSecondFactor(actor) else { return }
        let id = socket.id
        self.services.run {
            do throws(ServiceError) {
                guard try await service.lacksSecondFactor(actor) else { return }
                self.call { $0.sockets[id]?.closeForSecondFactor() }
            } catch {
                self.call { $0.sockets[id]?.step(.end(.tryAgainLater)) }
            }
        }
    }
}

extension ClientSocket {
    /// The error frame tells the client that its session can still enrol.
    func closeForSecondFactor() {
        self.step(.news(ServerFrame.error(nil, Problem(ProblemCode.secondFactorRequired))))
        self.step(.end(.sessionRevoked))
    }
}

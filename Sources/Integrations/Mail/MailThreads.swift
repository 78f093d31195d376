import ThreadPools

/// Runs blocking sends, each at once on a thread of its own. Callers limit how many they start.
///
/// A thread keeps its connection for a moment, so that a burst of mails shares a few handshakes. An idle node has none.
struct MailThreads: Sendable {
    private let pool: ThreadPool<any MailConnection>

    init(connect: @escaping @Sendable () -> any MailConnection) {
        self.pool = ThreadPool(name: "roost-mail", threadsMax: .max, idleSeconds: 2, makeContext: connect)
    }

    func send(_ mail: OutgoingMail?, from sender: Mailbox, token: String?, seconds: Int) async -> MailFailure? {
        await withCheckedContinuation { continuation in
            let isAccepted = self.pool.submit {
                continuation.resume(returning: $0.send(mail, from: sender, token: token, seconds: seconds))
            }
            precondition(isAccepted, "the pool is unbounded and never stops")
        }
    }
}

import NIOCore

extension EventLoop {
    /// Runs `work` in a later turn, so that the loop reads its sockets first.
    ///
    /// NIO reads no socket while a task is ready. The delay therefore starts behind the tasks that are queued now, which
    /// would otherwise use it up.
    func executeAfterInput(delay: TimeAmount = .microseconds(50), _ work: @escaping @Sendable () -> Void) {
        self.execute { self.scheduleTask(in: delay, work) }
    }
}

import ChatMachine
import ChatModel
import ClusterModel

/// What outgoing webhooks have yet to receive from the shards that this node leads.
package struct HookBacklog: Sendable {
    /// Events whose last attempt failed and that are tried again.
    package private(set) var retries = 0
    /// Channels with events that had no attempt yet, counted for each webhook.
    package private(set) var channels = 0
    /// When the oldest of all these events happened.
    package private(set) var oldest: Timestamp?

    fileprivate mutating func add(_ queue: HookQueue, of machine: ShardMachine) {
        self.retries += queue.repeats.count
        self.channels += queue.lanes.count
        for lane in queue.lanes {
            self.add(machine.approximateTime(of: MessageID(channel: lane.channel, seq: lane.next)))
        }
        // Sorted by channel and number: the first of each channel is its oldest.
        var channel: ChannelID?
        for entry in queue.repeats where entry.delivery.event.channel != channel {
            channel = entry.delivery.event.channel
            self.add(machine.approximateTime(of: entry.delivery.event) ?? entry.delivery.at)
        }
    }

    private mutating func add(_ time: Timestamp?) {
        guard let time else { return }
        self.oldest = min(self.oldest ?? time, time)
    }
}

extension ReplicationHost {
    package var hookBacklog: HookBacklog {
        var backlog = HookBacklog()
        for case let replica? in self.replicas where replica.isLeader {
            // An app that is offline is no reason to alert an operator.
            for queue in self.hookQueues(of: replica.shard) where !queue.hook.isSubscription {
                backlog.add(queue, of: replica.machine)
            }
        }
        return backlog
    }
}

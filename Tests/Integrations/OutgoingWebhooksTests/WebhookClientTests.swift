import ClusterModel
import Testing

@testable import OutgoingWebhooks

struct WebhookClientTests {
    @Test func aShardThatTwoNodesReportMakesTheQueueIncomplete() {
        let (first, moving, last) = (ShardID(1), ShardID(2), ShardID(3))
        let replies = [
            QueuesReply(shards: [first, moving], queues: []), QueuesReply(shards: [moving, last], queues: []),
        ]
        #expect(WebhookClient.settledShards(in: replies) == [first, last])
    }
}

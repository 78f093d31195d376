import AppsAPI
import BotRights
import ClusterActors
import FileInspection
import FileStore
import LDAP
import Mail
import OutgoingWebhooks
import Push
import Routing
import SlackApps

extension Features {
    /// The router and the actor system exist only once the node has a cluster.
    typealias Duties = @Sendable (ShardRouter, ClusterActorSystem) -> [any LeaderDuty]

    /// The background work of shard leaders, in the order in which the router calls it.
    ///
    /// - Parameter nodeURL: where apps reach this node.
    func makeDuties(_ context: NodeContext, nodeURL: String) -> Duties {
        let push = PushDuty(sender: self.push, retries: context.settings.deliveryRetries)
        let syncs: [any LeaderDuty] = LDAPSyncDuty.all(for: self.signOn)
        let logger = context.logger
        return { router, system in
            let duties: [any LeaderDuty] = [
                WebhookActor.host(
                    on: system, router: router, posts: self.service.posts,
                    apps: SlackEventSender(transport: self.apps, nodeURL: nodeURL, logger: logger),
                    readAnswer: HookAnswers.reader(self.actions)),
                self.fileDuty,
                FileTextDuty(extractor: TextExtractor(store: self.service)),
                FileDrainDuty(system: system),
                BotRightsDuty(),
                push,
            ]
            return duties + syncs + (self.service.mailer.map { [MailDuty($0)] } ?? [])
        }
    }
}

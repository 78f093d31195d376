import ChatService
import ClusterModel
import FileChunks
import FileStore
import NIOCore
import PeerTransport
import Placement
import Replication
import RouteKit
import Routing
import Telemetry
import WriteAheadLog

// What `/metrics` tells of a member's log, replicas and disk.

extension ClusterNode {
    /// Once, when the parts are there.
    func registerMetrics(transport: PeerTransport) {
        let metrics = Metrics.shared
        let host = self.host
        let router = self.router
        var gauges: [@Sendable (ReplicationHost) -> Metrics.Reading] = []
        func onLoop(_ name: String, _ help: String, _ read: @escaping @Sendable (ReplicationHost) -> Double) {
            gauges.append { Metrics.Reading(name, help, read($0)) }
        }
        onLoop("roost_raft_replicas", "Shard replicas on this node.") { Double($0.replicaCount) }
        onLoop("roost_raft_leaders", "Shards that this node leads.") { Double($0.leaderCount) }
        onLoop("roost_raft_replicas_quiet", "Replicas on this node whose Raft group is idle.") {
            Double($0.quietReplicaCount)
        }
        onLoop("roost_raft_shards_without_leader", "Replicas on this node with no known leader.") {
            Double($0.shardsWithoutLeader)
        }
        onLoop("roost_raft_entries_applied_total", "Log entries applied.") {
            Double($0.statistics.entriesApplied)
        }
        onLoop("roost_raft_commands_applied_total", "Commands applied. One log entry can contain several commands.") {
            Double($0.statistics.commandsApplied)
        }
        onLoop("roost_raft_elections_won_total", "Leader elections won by this node.") {
            Double($0.statistics.electionsWon)
        }
        onLoop("roost_raft_learners_added_total", "Learner replicas added by shard leaders on this node.") {
            Double($0.reconcilingStatistics.learnersAdded)
        }
        onLoop("roost_raft_voters_replaced_total", "Voter changes started by shard leaders on this node.") {
            Double($0.reconcilingStatistics.votersReplaced)
        }
        onLoop(
            "roost_raft_leaderships_given_total",
            "Leadership transfers to a preferred node or away from a departing node."
        ) {
            Double($0.reconcilingStatistics.leadershipsGiven)
        }
        onLoop("roost_projection_backlog_rows", "Rows waiting to be written to SQLite.") {
            Double($0.projectionBacklogRows)
        }
        onLoop("roost_search_lag_rows", "Messages waiting to be added to the search index.") {
            Double($0.indexLagRows)
        }
        onLoop(
            "roost_search_lag_seconds", "The longest time that any shard's search index on this node has been behind."
        ) {
            $0.indexLagSeconds
        }
        onLoop(
            "roost_search_migration_rows", "Events left to index in the migration of the search index after an upgrade."
        ) {
            Double($0.indexRowsToMigrate)
        }
        onLoop("roost_search_deferring", "1 while search indexing is deferred because the node is CPU-starved.") {
            $0.isIndexDeferred ? 1 : 0
        }
        onLoop("roost_log_syncs_total", "Group commits of the write-ahead log.") {
            Double($0.logStatistics?.syncs ?? 0)
        }
        onLoop("roost_log_written_bytes_total", "Bytes written to the write-ahead log.") {
            Double($0.logStatistics?.bytes ?? 0)
        }
        onLoop("roost_log_queued_bytes", "Bytes queued for the write-ahead log and not yet durable.") {
            Double($0.logStatistics?.queuedBytes ?? 0)
        }
        for disk in NodeCondition.Disk.allCases {
            metrics.reading(
                "roost_disk_state", "1 for the current state of the write-ahead log's disk, 0 for the other states.",
                labels: ["state": disk.rawValue]
            ) { router.readiness.condition.disk == disk ? 1 : 0 }
        }
        onLoop("roost_disk_setbacks_total", "Disk faults that made this node transfer its shard leaderships.") {
            Double($0.statistics.diskSetbacks)
        }
        onLoop("roost_snapshots_sending", "Shard snapshots being sent.") {
            Double($0.condition.snapshotsSending)
        }
        onLoop("roost_snapshots_receiving", "Shard snapshots being received.") {
            Double($0.condition.snapshotsReceiving)
        }
        onLoop("roost_snapshots_made_total", "Shard snapshots created for other nodes.") {
            Double($0.statistics.snapshotsMade)
        }
        onLoop("roost_snapshots_sent_total", "Shard snapshots sent successfully.") {
            Double($0.statistics.snapshotsSent)
        }
        onLoop("roost_snapshot_sent_bytes_total", "Bytes of shard snapshots sent.") {
            Double($0.statistics.snapshotBytesSent)
        }
        onLoop("roost_snapshots_installed_total", "Shard snapshots installed on this node.") {
            Double($0.statistics.snapshotsInstalled)
        }
        onLoop("roost_snapshot_received_bytes_total", "Bytes of shard snapshots received.") {
            Double($0.statistics.snapshotBytesReceived)
        }
        onLoop(
            "roost_shards_refused", "Shards that are offline on this node because of data loss and need an operator."
        ) {
            Double($0.condition.shardsRefused.count)
        }
        onLoop("roost_shards_damaged", "Replicas with a damaged file or lost log entries that are not repaired yet.") {
            Double($0.condition.shardsDamaged)
        }
        onLoop("roost_shards_behind", "Replicas waiting for a snapshot.") {
            Double($0.condition.shardsBehind)
        }
        onLoop("roost_shards_slow", "Replicas that have lately waited seconds for their file.") {
            Double($0.condition.shardsSlow.count)
        }
        onLoop("roost_shard_slowdowns_total", "Times that a shard's file on this node became slow.") {
            Double($0.statistics.slowdowns)
        }
        onLoop("roost_reads_refused_total", "Reads refused because they could not have started in time.") {
            Double($0.readsRefused + PageTurns.refused)
        }
        onLoop("roost_reads_expired_total", "Waiting reads dropped because their deadline had passed.") {
            Double($0.readsExpired)
        }
        onLoop("roost_reads_vouched_total", "Reads from other nodes confirmed without an extra heartbeat round.") {
            Double($0.statistics.readsVouched)
        }
        onLoop("roost_replicas_repaired_total", "Damaged replicas that were repaired.") {
            Double($0.statistics.replicasRepaired)
        }
        onLoop("roost_projections_rebuilt_total", "Damaged projections that were deleted and rebuilt.") {
            Double($0.statistics.projectionsRebuilt)
        }
        onLoop("roost_history_pages_fetched_total", "Pages of old history that a command or a read loaded from disk.") {
            Double($0.statistics.pagesFetched)
        }
        onLoop("roost_history_excerpts_fetched_total", "Parts of pages of old history that a read loaded from disk.") {
            Double($0.statistics.excerptsFetched)
        }
        onLoop("roost_shard_damage_total", "Times that a shard's file on this node was found damaged.") {
            Double($0.statistics.damageFound)
        }
        onLoop("roost_scrub_mismatches_total", "Replicas that a scrub found damaged or different from the others.") {
            Double($0.statistics.scrubMismatches)
        }
        onLoop("roost_shards_without_checksums", "Shard files on this node that have no page checksums yet.") {
            Double($0.uncheckedFileCount)
        }
        metrics.readings(of: "replication") { [gauges] in
            // None once the loop has ended.
            (try? await host.loop.submit { gauges.map { $0(host) } }.get()) ?? []
        }
        metrics.readings(of: "duties") { await router.dutyMetrics() }
        metrics.reading("roost_peer_sent_bytes_total", "Bytes sent to other nodes, including TLS.") {
            Double(transport.bytesSent)
        }
        metrics.reading("roost_peer_silences_total", "Times that a connected node was silent for five seconds.") {
            Double(transport.statistics.silences)
        }
        self.registerClusterMetrics()
        self.registerFileMetrics()
        self.registerBucketMetrics()
    }

    /// What this node knows of the others.
    private func registerClusterMetrics() {
        let (metrics, router) = (Metrics.shared, self.router)
        for state in NodeState.allCases where state != .removed {
            metrics.reading(
                "roost_cluster_nodes", "The cluster's nodes by state, as known to this node.",
                labels: ["state": state.name]
            ) { Double(router.directory.registry.nodes.count { $0.state == state }) }
        }
        metrics.reading(
            "roost_peers_unreachable", "Active nodes that are silent, or that this node has no connection to."
        ) {
            let reached = Set(router.connectedPeers + [router.nodeID])
            return Double(router.directory.registry.nodes.count { $0.state == .active && !reached.contains($0.id) })
        }
        metrics.reading("roost_data_version", "The cluster's active data version, as known to this node.") {
            Double(router.directory.registry.activeVersion.rawValue)
        }
        metrics.reading("roost_ring_epoch", "The placement epoch known to this node.") {
            Double(router.directory.registry.epoch.rawValue)
        }
    }

    /// Of the bytes of files.
    private func registerFileMetrics() {
        let files = self.files
        Metrics.shared.readings(of: "files") {
            let (held, work) = (files.chunks.tally, files.keeper.statistics)
            return [
                .init("roost_files_chunks", "File chunks on this node's disk.", Double(held.chunks)),
                .init("roost_files_bytes", "Bytes of file chunks on this node's disk.", Double(held.bytes)),
                .init(
                    "roost_files_chunks_missing",
                    "Chunks that are missing on this node and that no other node could provide.",
                    Double(work.missing)),
                .init(
                    "roost_files_chunks_repaired_total", "Missing or corrupt chunks restored from other nodes.",
                    Double(work.repaired)),
                .init(
                    "roost_files_chunks_rotten_total", "Corrupt chunks found on this node's disk.",
                    Double(held.rotten)),
                .init(
                    "roost_files_chunks_removed_total", "Chunks deleted because no file referenced them.",
                    Double(work.removed)),
                .init(
                    "roost_files_chunks_handed_over_total",
                    "Chunks deleted from this node after their shard moved to other nodes.",
                    Double(work.handedOver)),
            ]
        }
    }

    /// Of the bucket of files, where there is one.
    private func registerBucketMetrics() {
        guard let bucket = self.files.bucket else { return }
        let keeper = self.files.keeper
        Metrics.shared.readings(of: "S3 bucket") {
            let work = keeper.statistics
            var readings: [Metrics.Reading] = [
                .init(
                    "roost_files_bucket_down", "1 while the S3 bucket is unavailable.",
                    bucket.failure == nil ? 0 : 1),
                .init(
                    "roost_files_chunks_moved_total", "Chunks moved between this node's disk and the S3 bucket.",
                    Double(work.moved)),
            ]
            if let toMove = work.toMove {
                readings.append(
                    .init("roost_files_chunks_to_move", "Chunks that this node still has to move.", Double(toMove)))
            }
            return readings
        }
    }
}

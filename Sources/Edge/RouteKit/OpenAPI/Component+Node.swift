import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

// What a node says of itself and of the cluster, and how it refuses.

extension Component {
    /// RFC 9457.
    static let problemSchema = Schema.object([
        .init("type", .described(.text(pattern: "^urn:roost:error:[a-z_]+$"), "A URN that ends with the error code.")),
        .init("title", .text),
        .init("status", .integer(400...599)),
        .init(
            "code",
            .described(
                .choice(ProblemCode.allCases.filter { $0 != .unknownType }.map(\.rawValue)),
                "What went wrong. Codes are stable.\n\n" + ProblemCode.meanings)),
        .init("detail", .described(.text, "A human-readable explanation. The wording may change.")),
        .init("request_id", .text),
        .optional(
            "reason",
            .described(
                .choice { (reason: ConflictReason) in reason.rawValue },
                "With `conflict`: why a bot or an app did not carry out a command or an interaction.\n\n"
                    + ConflictReason.meanings)),
        .sometimes(
            "errors",
            .described(.array(Self.fieldErrorSchema), "One entry for each invalid field.")),
    ])

    private static let fieldErrorSchema = Schema.object([
        .init("field", .described(.text, "The field, parameter or header. Empty for the whole body.")),
        .init("detail", .described(.text, "English for people, usually written to follow the field's name.")),
        .sometimes(
            "code",
            .described(
                .choice { (code: FieldErrorCode) in code.rawValue },
                "What is wrong. Older nodes send none, and newer ones may add codes: show `detail` then.\n\n"
                    + FieldErrorCode.meanings)),
        .sometimes("min", .described(Self.limitSchema, "The lowest allowed value or size.")),
        .sometimes("max", .described(Self.limitSchema, "The highest allowed value or size.")),
        .sometimes(
            "unit",
            .described(
                .choice { (unit: Violation.Unit) in unit.rawValue },
                "What `min` and `max` count. Absent if they limit the value itself.")),
        .sometimes("filter", .described(.text, "In a search: the filter that is wrong, as it was written.")),
    ])

    private static let limitSchema = Schema.integer(Int64.min...Int64.max)

    static let clusterStatusSchema = Schema.object([
        .init("cluster_id", .nullable(.text)),
        .init("epoch", .count),
        .init("versions", .object([.init("active", .count), .init("supported", .nullable(.count))])),
        .init(
            "survives",
            .described(
                .choice { (loss: ClusterStatus.Survival) in loss.rawValue },
                "The largest loss that would stop no shard now.")),
        .init("public_url", .described(.nullable(.text), "The workspace setting.")),
        .init("healthy", .described(.bool, "No warning has the severity `fault`.")),
        .init("warnings", .described(.array(Self.warningSchema), "What needs an operator, the most severe first.")),
        .init("nodes", .array(.ref(.clusterNode))),
        .init("shards", .array(.ref(.clusterShard))),
    ])

    private static let warningSchema: Schema = .object([
        .init("name", .described(.text, "A stable name, such as `backup_failing`. Later releases may add names.")),
        .init("severity", .choice { (severity: WarningKind.Severity) in severity.rawValue }),
        .init("summary", .described(.text, "What is wrong.")),
        .init("remedy", .described(.text, "What to do.")),
        .init("runbook", .described(.text, "The heading of its section in the runbook.")),
        .init("code", .choice(Set(WarningKind.allCases.map(\.code)).sorted())),
        .init("message", .described(.text, "The summary, the remedy and the section in one text.")),
    ])

    private static let damageStateSchema: Schema = .nullable(.choice { (state: DamageState) in state.rawValue })

    static let clusterNodeSchema = Schema.object([
        .init("id", .text),
        .init("name", .text),
        .init("address", .described(.text, "The node's peer address.")),
        .init("client_address", .described(.text, "The node's client address.")),
        .init("zone", .nullable(.text)),
        .init("state", .choice { (state: NodeState) in state.name }),
        .init("gossip", .described(.text, "`alive`, `suspect` or `dead`. Empty if the status is unknown.")),
        .init("boot", .count),
        .init("versions", .object([.init("lowest", .count), .init("highest", .count)])),
        .init(
            "usage",
            .described(
                .nullable(usageSchema), "Resource usage of the node's machine. Null if the node does not respond.")),
        .init(
            "disk", .described(.nullable(diskSchema), "The file system of the data directory. Null without a response.")
        ),
        .init(
            "clock_offset_ms",
            .described(
                .nullable(.integer(-(1 << 61)...(1 << 61))),
                "How far its clock is ahead of the other nodes'. Null if unknown.")),
        .sometimes("missing_chunks", .described(.count, "Its disk lacks at least so many chunks of files.")),
        .init(
            "cluster_keys",
            .described(.array(.text), "The fingerprints of its cluster keys. It presents the first. Empty if unknown.")),
    ])

    private static let diskSchema = Schema.object([
        .init("state", .choice { (state: NodeUsage.DiskCondition) in state.rawValue }),
        .init("reserve", .described(.nullable(.text), "`unneeded`, `held` or `released`. Null before data version 5.")),
        .init("free_bytes", .count),
        .init("total_bytes", .count),
    ])

    private static let usageSchema = Schema.object([
        .init("disk_bytes", .described(.count, "The size of the file system that contains the data directory.")),
        .init("disk_free_bytes", .count),
        .init("load_percent", .described(.count, "The one-minute load average; 100 is one busy core.")),
        .init("cores", .count),
    ])

    static let clusterShardSchema = Schema.object([
        .init("id", .count),
        .init("available", .described(.bool, "It has a leader, and a majority of its voters is alive.")),
        .init("leader", .nullable(.text)),
        .init("term", .count),
        .init(
            "replicas",
            .array(
                .object([
                    .init("node_id", .text),
                    .init("role", .choice(["voter", "learner"])),
                    .init("alive", .described(.bool, "Its node responds and has the replica open.")),
                    .init(
                        "lag",
                        .nullable(.described(.count, "The number of log entries behind the leader. Null if unknown."))),
                    .init(
                        "checksums",
                        .nullable(.described(.bool, "Whether its file has checksums. Null if its node is silent."))),
                    .init("index_migrating", .described(.bool, "Its search index is being rebuilt after an upgrade.")),
                    .init("index_behind", .described(.bool, "Its search index is too far behind to be searched.")),
                    .init("damage", .nullable(.described(.text, "What is wrong with its file or its log."))),
                    .init("damage_state", Self.damageStateSchema),
                ]))),
        .init("ideal", .described(.array(.text), "The nodes that the shard should be placed on.")),
        .init("bytes", .described(.nullable(.count), "The size of its SQLite file. Null if unknown.")),
        .init(
            "scrub",
            .described(
                .nullable(
                    .object([
                        .init("at", .time), .init("result", .choice { (result: ScrubState.Result) in result.name }),
                    ])
                ), "The last scrub that has ended.")),
        .init("damage_state", .described(Self.damageStateSchema, "The state that decides the remedy.")),
        .init("scrub_pending", .described(.bool, "A scrub has been requested or is running.")),
    ])

    static let readinessSchema = Schema.object([
        .init("status", .choice(["ready"])),
        .init("node_id", .text),
        .init("disk", .choice { (disk: NodeCondition.Disk) in disk.rawValue }),
        .init("snapshots", .object([.init("sending", .count), .init("receiving", .count)])),
        .init(
            "shards",
            .object([
                .init("refused", .count), .init("damaged", .count), .init("behind", .count), .init("slow", .count),
                .init("unavailable", .described(.count, "Shards of the cluster whose leader this node cannot reach.")),
            ])),
        .init("mail", .described(.text, "`ok`, `off`, or the reason why this node cannot send mail.")),
        .init("push", .described(.text, "`ok`, `off`, or the reason why this node cannot send push notifications.")),
        .init("scim", .described(.text, "`ok`, `off`, or why SCIM no longer deactivates people who leave.")),
        .init("providers", .described(.map(.text), "By sign-on provider: `ok`, or why it is unavailable.")),
        .sometimes(
            "bucket", .described(.text, "`ok`, or the reason why the S3 bucket is unavailable, such as `unreachable`.")),
        .sometimes(
            "descriptors", .object([.init("open", .count), .init("limit", .count), .init("refused", .count)])),
    ])

    /// RFC 7517.
    static let keySetSchema = Schema.object([
        .init(
            "keys",
            .array(
                .object([
                    .init("kty", .choice(["EC"])), .init("crv", .choice(["P-256"])), .init("use", .choice(["sig"])),
                    .init("alg", .choice(["ES256"])), .init("kid", .text), .init("x", .text), .init("y", .text),
                ])))
    ])
}

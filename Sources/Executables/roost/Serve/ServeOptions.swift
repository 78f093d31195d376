import ArgumentParser

/// The options of `roost serve` as they stand on the command line. Defaults are in `ServeSettings`, since
/// the environment and the file come in between.
struct ServeOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Where this node keeps everything (default: ./roost-data).", valueName: "dir"))
    var data: String?
    @Option(help: ArgumentHelp("Where clients connect (default: 127.0.0.1:8080).", valueName: "host:port"))
    var listen: String?
    @Option(help: ArgumentHelp("Where other nodes connect (default: 127.0.0.1:7400).", valueName: "host:port"))
    var peerListen: String?
    @Option(help: ArgumentHelp("The peer address to tell others (default: as --peer-listen).", valueName: "host:port"))
    var peerAdvertise: String?
    @Option(
        help: ArgumentHelp(
            "The same ordered list on every node; the first founds (default: only this node).",
            valueName: "host:port,…"))
    var seeds: String?
    @Option(
        help: ArgumentHelp(
            "The shared secret of the cluster, mode 0600 (default: made in the data directory).", valueName: "file"))
    var clusterKeyFile: String?
    @Option(help: ArgumentHelp("A JSON file with any of these options as keys.", valueName: "file"))
    var config: String?
    @Option(help: ArgumentHelp("Certificate chain for clients, PEM.", valueName: "file"))
    var tlsCert: String?
    @Option(help: ArgumentHelp("Private key of the certificate, PEM, mode 0600.", valueName: "file"))
    var tlsKey: String?
    @Option(help: ArgumentHelp("Serve /metrics here instead of on the clients' port.", valueName: "host:port"))
    var metricsListen: String?
    @Option(
        help: ArgumentHelp("Who may sign up at founding: open, invite or closed (default: invite).", valueName: "mode"))
    var registration: String?
    @Option(help: ArgumentHelp("on or off (default: on).", valueName: "switch"))
    var rateLimits: String?
    @Option(help: ArgumentHelp("trace, debug, info, notice, warning or error (default: info).", valueName: "level"))
    var logLevel: String?
    @Option(help: ArgumentHelp("text or json (default: text).", valueName: "format"))
    var logFormat: String?
    @Option(
        help: ArgumentHelp("Groups that channels are spread over, fixed at founding (default: 32).", valueName: "n"))
    var shards: String?
    @Option(
        help: ArgumentHelp(
            "A node that nobody has heard of for so long is given up and its shards are made anew elsewhere (default: 300).",
            valueName: "seconds"))
    var deadAfter: String?
    @Option(
        help: ArgumentHelp(
            "Serve the page from this folder, read at each request, not from the program.", valueName: "dir"))
    var web: String?
    @Option(
        help: ArgumentHelp(
            "Where browsers reach this very node. The page goes from one such address to another when a node fails.",
            valueName: "url"))
    var publicUrl: String?
    @Option(
        help: ArgumentHelp(
            "Private addresses that webhooks may post to, and addresses that they may reach by http.",
            valueName: "ip:port,…"))
    var webhookAllow: String?
    @Option(
        help: ArgumentHelp(
            "The only ports of public addresses that webhooks may post to (default: all).", valueName: "port,…"))
    var webhookPorts: String?
    @Option(help: ArgumentHelp("The largest file that people may upload (default: 1G).", valueName: "size"))
    var fileSizeMax: String?
    @Option(
        help: ArgumentHelp("What the files of one person may take together (default: no limit).", valueName: "size"))
    var fileQuota: String?
    @Option(help: ArgumentHelp("What all files may take together (default: no limit).", valueName: "size"))
    var workspaceFileQuota: String?
    @Option(
        help: ArgumentHelp(
            "The virus scanner clamd, which gets every uploaded file (default: only the test virus is found).",
            valueName: "host:port|path"))
    var clamd: String?
    @Option(
        help: ArgumentHelp(
            "Keep files in a bucket of S3 instead of on the nodes' disks; see docs/admin/files.md (default: disk).",
            valueName: "disk|s3://bucket[/prefix]"))
    var filesStore: String?
    @Option(
        help: ArgumentHelp(
            "A bucket that files were kept in, to move them back to the disks.", valueName: "s3://bucket[/prefix]"))
    var filesMoveFrom: String?
    @Option(help: ArgumentHelp("The service that has the bucket (default: Amazon's of the region).", valueName: "url"))
    var s3Endpoint: String?
    @Option(help: ArgumentHelp("The region that requests are signed for (default: us-east-1).", valueName: "region"))
    var s3Region: String?
    @Option(
        help: ArgumentHelp(
            "Name the bucket in the path, not in the host (default: on with --s3-endpoint).", valueName: "on|off"))
    var s3PathStyle: String?
    @Option(
        help: ArgumentHelp(
            "Read the pages that links in messages lead to, to show their titles: on or off (default: on).",
            valueName: "on|off"))
    var linkPreviews: String?
    @Option(
        help: ArgumentHelp(
            "The versions to say that this program supports, to rehearse an upgrade.", valueName: "low-high",
            visibility: .hidden))
    var featureVersions: String?
}

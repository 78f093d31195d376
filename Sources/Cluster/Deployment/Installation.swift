import Glibc
import Synchronization

/// How a node was installed, which decides where its operator changes a setting.
package struct Installation: Sendable, Equatable {
    /// The raw values are released API.
    package enum Kind: String, CaseIterable, Sendable {
        /// The systemd unit and its environment file.
        case package
        case kubernetes
        case container
        /// Variables from another service manager.
        case environment
        /// `--config`.
        case file
        case arguments
    }

    /// As in cluster/roost.service.
    package static let packagedFile = "/etc/roost/roost.env"
    package static let packaged = Installation(.package, file: Self.packagedFile)

    package let kind: Kind
    /// The file that holds the settings, if that is known.
    package let file: String?

    package init(_ kind: Kind, file: String? = nil) {
        self.kind = kind
        self.file = file
    }

    private static let stored = Mutex(Installation(.arguments))

    /// Set once, when `roost serve` or `roost doctor` starts.
    package static var current: Installation {
        get { Self.stored.withLock { $0 } }
        set { Self.stored.withLock { $0 = newValue } }
    }

    package static func detect(
        environment: [String: String], configurationFile: String?, isFirstProcess: Bool = getpid() == 1,
        exists: (String) -> Bool = { access($0, F_OK) == 0 || errno == EACCES }
    ) -> Installation {
        // systemd passes the unit's StateDirectory=. A node that was started by hand beside the package lacks it.
        let stateDirectories: [Substring] = environment["STATE_DIRECTORY"]?.split(separator: ":") ?? []
        if stateDirectories.contains("/var/lib/roost"), exists(Self.packagedFile) { return .packaged }
        if let configurationFile { return Installation(.file, file: configurationFile) }
        // The image sets it. A node that was started by hand in some container takes arguments.
        guard environment["ROOST_DATA"] != nil else { return Installation(.arguments) }
        if environment["KUBERNETES_SERVICE_HOST"] != nil { return Installation(.kubernetes) }
        let isContainer: Bool = isFirstProcess || exists("/.dockerenv") || exists("/run/.containerenv")
        return Installation(isContainer ? .container : .environment)
    }
}

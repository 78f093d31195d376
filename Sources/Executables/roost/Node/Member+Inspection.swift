import NIOCore
import Placement
import Replication
import Routing
import Telemetry

extension Member {
    /// Of looking through files.
    func registerInspectionMetrics() {
        let host = self.host
        let router = self.router
        @Sendable func read() -> [Metrics.Reading] {
            let counts = router.fileInspections
            let waiting = host.shardMap.shardsAndDirectory.reduce(0) { $0 + host.filesToInspect(in: $1).count }
            return [
                .init(
                    "roost_files_waiting", "Files waiting to be scanned, in shards that this node leads.",
                    Double(waiting)),
                .init("roost_files_clean_total", "Files that were scanned and are clean.", Double(counts.clean)),
                .init("roost_files_infected_total", "Files in which a virus was found.", Double(counts.infected)),
                .init(
                    "roost_files_unscanned_total", "Files that the virus scanner failed to scan.",
                    Double(counts.unscanned)
                ),
                .init(
                    "roost_files_too_large_to_scan_total",
                    "Files that were accepted although they exceed a limit of the virus scanner.",
                    Double(counts.tooLargeToScan)),
                .init(
                    "roost_files_scanner_down", "1 while files wait for the virus scanner.",
                    counts.isScannerDown ? 1 : 0),
            ]
        }
        Metrics.shared.readings(of: "inspection of files") {
            // None once the loop has ended.
            (try? await host.loop.submit(read).get()) ?? []
        }
    }
}

import ChatService
import Telemetry

/// The files that this node has scanned since it started.
struct FileInspectionCounts {
    private var clean: UInt64 = 0
    private var infected: UInt64 = 0
    /// Files that the scanner rejected on every attempt.
    private var unscanned: UInt64 = 0
    /// Files that count as clean because they exceed the scanner's size limit.
    private var tooLargeToScan: UInt64 = 0
    var isScannerDown = false

    mutating func count(_ finding: FileFinding) {
        switch finding {
        case .clean(let file):
            self.clean += 1
            if file.isTooLargeToScan { self.tooLargeToScan += 1 }
        case .infected: self.infected += 1
        case .unscanned: self.unscanned += 1
        }
    }

    func readings(waiting: Int) -> [Metrics.Reading] {
        [
            .init("roost_files_waiting", "Files waiting for a scan, in shards that this node leads.", Double(waiting)),
            .init("roost_files_clean_total", "Files scanned and found clean.", Double(self.clean)),
            .init("roost_files_infected_total", "Files in which a virus was found.", Double(self.infected)),
            .init("roost_files_unscanned_total", "Files that the virus scanner rejected.", Double(self.unscanned)),
            .init(
                "roost_files_too_large_to_scan_total", "Files accepted unscanned because of the scanner's size limit.",
                Double(self.tooLargeToScan)),
            .init("roost_files_scanner_down", "1 while the virus scanner is unavailable.", self.isScannerDown ? 1 : 0),
        ]
    }
}

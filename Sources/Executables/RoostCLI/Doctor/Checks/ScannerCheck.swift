import FileInspection
import NIOPosix
import RoostNode

/// Has clamd scan a harmless text.
struct ScannerCheck: DoctorCheck {
    let name = "scanner"
    let about = "Fails if clamd does not pass a harmless text."

    func run(_ subject: DoctorSubject) async -> [Finding] {
        guard let address = subject.settings.scanner else { return [] }
        guard let failure = await address.probe(on: MultiThreadedEventLoopGroup.singleton) else {
            return [.ok("clamd at \(address) scans files.")]
        }
        let advice = "Uploads wait until it works. Start clamd, and check that the node's user can reach --clamd."
        return [.failure("clamd at \(address): \(failure)", advice: advice)]
    }
}

import CClock
import Foundation

/// Scheduled messages, sign-in codes and S3 signatures depend on the clock.
struct ClockCheck: DoctorCheck {
    let name = "clock"
    let about = """
        Warns if the kernel's clock is not synchronized, or may be wrong by more than 2.5 s. 'roost ctl status' \
        compares the nodes' clocks.
        """

    /// Leaders tolerate five seconds between their clocks.
    private static let errorMillisecondsMax = 2_500

    func run(_ subject: DoctorSubject) -> [Finding] {
        let advice = "Run a time service, such as chrony or systemd-timesyncd. In a container, run it on the host."
        var microseconds = 0
        let state = roost_clock_is_synchronized(&microseconds)
        guard state >= 0 else {
            let reason = String(cString: strerror(errno))
            return [.warning("Cannot read the clock's state: \(reason).", advice: "Run 'timedatectl' on the host.")]
        }
        guard state == 1 else { return [.warning("The clock is not synchronized.", advice: advice)] }
        let milliseconds = (microseconds + 999) / 1_000
        guard milliseconds <= Self.errorMillisecondsMax else {
            return [.warning("The clock may be wrong by \(milliseconds) ms.", advice: advice)]
        }
        return [.ok("The clock is synchronized to within \(milliseconds) ms.")]
    }
}

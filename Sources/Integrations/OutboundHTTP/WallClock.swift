import Glibc

enum WallClock {
    /// Since 1970.
    static var seconds: Int { time(nil) }
}

import ArgumentParser

struct WaitOption: ParsableArguments {
    @Flag(help: "Wait until the work has ended.")
    var wait = false
}

struct WaitLimitOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "The maximum time to wait (default: 600, but a week for 'roost ctl scrub').", valueName: "seconds"))
    var waitSeconds: Int?

    var seconds: Int { self.waitSeconds ?? 600 }
}

import QuloudSimulation
import QuloudSystem

/// Sends gigabytes over slow lines, and says what became of them.
enum HaulReport {
    static func run(_ arguments: [String]) -> Int32 {
        guard let gibibytes = arguments.first.flatMap({ Int($0) }), 1...64 ~= gibibytes, arguments.count == 1,
            Simulation.prepare()
        else {
            StandardStream.error.write(Request.usage)
            return 2
        }
        let outcome = Haul(gibibytes: gibibytes).run()
        say("chunks:        \(outcome.arrived) of \(outcome.chunks) arrived")
        say("interruptions: \(outcome.interruptions)")
        say(
            "payload:       \(outcome.payload) bytes; sent \(outcome.sent), at most \(outcome.sentMax); fetched \(outcome.fetched)"
        )
        say(
            "time:          \(seconds(outcome.time)) s; at least \(seconds(outcome.least)), at most \(seconds(outcome.timeMax))"
        )
        say(outcome.isGood ? "everything arrived" : "FAILED")
        return outcome.isGood ? 0 : 1
    }

    private static func seconds(_ duration: Duration) -> Int64 { duration.components.seconds }
    private static func say(_ line: String) { StandardStream.output.write(line + "\n") }
}

import QuloudSimulation
import QuloudSystem

/// Restores with one slow friend among the holders, beside those with none.
enum LongTailReport {
    /// The slow one's line is missed, and it takes some seconds to find out who it is.
    private static let slowerMax = 2.0

    static func run(_ arguments: [String]) -> Int32 {
        guard arguments.isEmpty || arguments == ["all"], Simulation.prepare() else {
            StandardStream.error.write(Request.usage)
            return 2
        }
        do {
            if !arguments.isEmpty { return try restoreFromSlowLines() }
            let isGood = try ["none", "4 of 8"].map(compare).allSatisfy(\.self)
            StandardStream.output.write(isGood ? "nobody waits for the slowest\n" : "FAILED\n")
            return isGood ? 0 : 1
        } catch {
            StandardStream.output.write("FAILED: \(error)\n")
            return 1
        }
    }

    /// Each chunk takes much longer than a holder is waited for at first.
    private static func restoreFromSlowLines() throws -> Int32 {
        for (pieces, speed, size) in [
            ("none", 0.07, 3_000_000), ("1 of 2", 0.07, 1_500_000), ("1 of 2", 0.13, 850_000),
        ] {
            let took = try LongTail(pieces: pieces, slowest: speed, others: speed, size: size).run()
            StandardStream.output.write("pieces \(pieces), all lines \(speed) Mbit/s: \(Int(took / .seconds(1))) s\n")
        }
        StandardStream.output.write("everything came back\n")
        return 0
    }

    private static func compare(_ pieces: String) throws -> Bool {
        let times = try [LongTail.usual, 1].map { speed in
            let took = try LongTail(pieces: pieces, slowest: speed).run()
            StandardStream.output.write(
                "pieces \(pieces), slowest line \(Int(speed)) Mbit/s: \(Int(took / .milliseconds(1))) ms\n")
            return took
        }
        return times[1] / times[0] <= slowerMax
    }
}

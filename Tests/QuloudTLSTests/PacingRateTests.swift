import QuloudSystem
import Testing

/// Requests on several connections, which a model of the kernel sends at their pacing rate into an endless buffer.
private struct PacedLine {
    private struct Connection {
        var unsent = 0
        var inFlight = 0
        /// Smoothed, as the kernel reports it.
        var roundTrip: Double
        var sendsAt = 0.0
    }

    private static let packet = 2440
    private static let step = 0.001
    /// What the line lets through at once after a pause, as a provider's shaper does.
    private static let burst = 32_768.0
    var megabits: Double
    var roundTrip: Double
    var connections: Int
    /// What other programs keep in the buffer for the first 40 seconds.
    var foreignWait = 0.0

    /// The share of the line that is used, and the wait that it stays below for nine tenths of the time.
    func run(seconds: Double) -> (use: Double, wait: Double) {
        let line = megabits * 125_000
        var all = [Connection](repeating: Connection(roundTrip: roundTrip), count: connections)
        var packets: ArraySlice<(connection: Int, sentAt: Double, acknowledgedAt: Double)> = []
        var (pace, reading) = (LinePace(at: 0), LinePace.Reading())
        var (rate, freeAt, waits) = (0.0, -Double.infinity, [Double]())
        for tick in 0..<Int(seconds / Self.step) {
            let now = Double(tick) * Self.step
            while let packet = packets.first, packet.acknowledgedAt <= now {
                packets.removeFirst()
                all[packet.connection].inFlight -= Self.packet
                all[packet.connection].roundTrip += (now - packet.sentAt - all[packet.connection].roundTrip) / 8
                reading.delivered += Double(Self.packet)
            }
            for index in all.indices where all[index].unsent <= 0 && all[index].inFlight == 0 {
                (all[index].unsent, all[index].sendsAt) = ((index + 2) * 500_000, now + 0.05)
            }
            if tick % 10 == 0 {
                reading.inFlight = all.reduce(0) { $0 + $1.inFlight }
                reading.roundTrip = all.map(\.roundTrip).min() ?? roundTrip
                let waiting = max(1, all.count { $0.unsent > 0 })
                rate = pace.rate(reading, leastRoundTrip: roundTrip, at: now) / Double(waiting)
                waits.append(max(0, freeAt - now))
            }
            for index in all.indices {
                while all[index].unsent > 0, all[index].sendsAt <= now {
                    freeAt = max(freeAt, now - Self.burst / line) + Double(Self.packet) / line
                    packets.append((index, now, max(freeAt, now) + roundTrip + (now < 40 ? foreignWait : 0)))
                    all[index].unsent -= Self.packet
                    all[index].inFlight += Self.packet
                    all[index].sendsAt = max(all[index].sendsAt, now - Self.step) + Double(Self.packet) / rate
                }
            }
        }
        return (reading.delivered / (line * seconds), waits.sorted()[waits.count * 9 / 10])
    }
}

@Suite struct PacingRateTests {
    @Test(arguments: [(2.0, 3), (10, 1), (10, 3), (10, 8), (100, 8)], [0.004, 0.04, 0.15])
    func aPacingRateFillsTheLineButNotTheBuffer(line: (megabits: Double, connections: Int), roundTrip: Double) {
        let result = PacedLine(megabits: line.megabits, roundTrip: roundTrip, connections: line.connections)
            .run(seconds: 40)
        // A single connection rests between its requests.
        #expect(result.use > (line.connections == 1 ? 0.75 : 0.95) && result.wait < 0.1, "\(result)")
    }

    /// Each connection's packet takes 40 ms on this line.
    @Test(arguments: [1, 3], [0.004, 0.04, 0.15])
    func aVerySlowLineQueuesOnlyAFewPackets(connections: Int, roundTrip: Double) {
        let result = PacedLine(megabits: 0.5, roundTrip: roundTrip, connections: connections).run(seconds: 40)
        #expect(result.use > 0.95 && result.wait < 0.22, "\(result)")
    }

    /// The kernel's bursts to a near peer exceed the window, and each delays the next by its size over the rate.
    @Test func aBurstDoesNotStallALAN() {
        var (pace, reading) = (LinePace(at: 0), LinePace.Reading(roundTrip: 0.08))
        reading.inFlight = 131_072
        let rates = (0..<300).map { pace.rate(reading, leastRoundTrip: 0.0002, at: Double($0) / 100) }
        #expect(rates.allSatisfy { 65_536 / $0 < 0.5 })
    }

    @Test(arguments: [1, 3, 8], [0.2, 1])
    func anUploadGivesWayToOtherTrafficAndComesBack(connections: Int, foreignWait: Double) {
        let line = PacedLine(megabits: 10, roundTrip: 0.04, connections: connections, foreignWait: foreignWait)
        let (beside, overall) = (line.run(seconds: 40).use, line.run(seconds: 80).use)
        #expect((0.01..<0.1).contains(beside) && 2 * overall - beside > 0.6, "\(beside), \(overall)")
    }
}

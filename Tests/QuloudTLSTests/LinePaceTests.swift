import QuloudCore
import QuloudSystem
import Testing

@testable import QuloudTLS

/// Links that always have data, on a model of an uplink with an endless buffer.
private struct Uplink {
    private struct Packet {
        let link: Int
        let sentAt: Double
        let arrival: Double
        let mark: CarrierMessage?
    }

    private static let size = 16_384
    var megabits: Double
    var roundTrip: Double
    var links = 1
    var echoes = true
    /// What acknowledgements wait behind the peer's own uploads, from the third second on.
    var waitOnWayBack = 0.0

    /// The share of the line that is used, and the wait that nine packets of ten stay below.
    func run(seconds: Double) -> (use: Double, wait: Double) {
        var paces = [LinePace](repeating: LinePace(at: 0), count: links)
        var readings = [LinePace.Reading](repeating: LinePace.Reading(roundTrip: roundTrip), count: links)
        var packets: [Packet] = []
        var waits: [Double] = []
        var freeAt = 0.0
        let rate = megabits * 125_000
        for now in stride(from: 0, to: seconds, by: 0.005) {
            while let packet = packets.first, packet.arrival + roundTrip / 2 + (now > 3 ? waitOnWayBack : 0) <= now {
                packets.removeFirst()
                readings[packet.link].inFlight -= Self.size
                readings[packet.link].delivered += Double(Self.size)
                readings[packet.link].roundTrip = now - packet.sentAt
                guard echoes, case .mark(let mark) = packet.mark else { continue }
                paces[packet.link].noteEcho(of: mark, arrival: UInt64((packet.arrival + 777) * 1e6), at: now)
            }
            for link in 0..<links {
                for _ in stride(from: 0, to: paces[link].room(readings[link], at: now), by: Self.size) {
                    waits.append(max(0, freeAt - now))
                    freeAt = max(freeAt, now) + Double(Self.size) / rate
                    let mark = paces[link].mark(withFragments: true, at: now)
                    packets.append(Packet(link: link, sentAt: now, arrival: freeAt + roundTrip / 2, mark: mark))
                    paces[link].spend(Self.size)
                    readings[link].inFlight += Self.size
                }
            }
        }
        return (readings.reduce(0) { $0 + $1.delivered } / (rate * seconds), waits.sorted()[waits.count * 9 / 10])
    }
}

@Suite struct LinePaceTests {
    @Test(arguments: [10.0, 100], [0.002, 0.04, 0.15])
    func aLinkFillsTheLineButNotTheBuffer(megabits: Double, roundTrip: Double) {
        let result = Uplink(megabits: megabits, roundTrip: roundTrip).run(seconds: 20)
        #expect(result.use > 0.9 && result.wait < 0.1, "\(result)")
    }

    @Test(arguments: [true, false]) func theQueueOfSeveralLinksDoesNotCreepUp(echoes: Bool) {
        let result = Uplink(megabits: 10, roundTrip: 0.04, links: 2, echoes: echoes).run(seconds: 400)
        #expect(result.use > 0.95 && result.wait < 0.1, "\(result)")
    }

    @Test func aQueueOnTheWayBackDoesNotSlowALink() {
        let result = Uplink(megabits: 10, roundTrip: 0.04, waitOnWayBack: 0.2).run(seconds: 25)
        #expect(result.use > 0.9 && result.wait < 0.1, "\(result)")
    }

    @Test(arguments: [0, 1_000_000, UInt64.max], [0, UInt64.max])
    func noEchoStopsALink(mark: UInt64, arrival: UInt64) {
        var pace = LinePace(at: 0)
        pace.noteEcho(of: mark, arrival: arrival, at: 1)
        let rooms = (1..<20).map { pace.room(LinePace.Reading(roundTrip: 0.1), at: Double($0)) }
        #expect(rooms.allSatisfy { $0 > 0 })
    }
}

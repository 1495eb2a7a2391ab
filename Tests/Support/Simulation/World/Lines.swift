import QuloudCore
import QuloudTestKit

/// Lines between nodes and the broker that are slow, or broken off now and then.
struct LineProfile: Sendable, Equatable {
    /// Bytes in a second, each way.
    let speed: Double
    /// One way.
    let delay: Duration

    /// From 64 kbit/s to 1 Mbit/s. With chunks of full size nothing below 80 kbit/s is served.
    static func drawn(_ draw: inout Draw, areChunksLarge: Bool) -> LineProfile {
        let slowest: Double = areChunksLarge ? 10_240 : 8_192
        return LineProfile(
            speed: draw.one(of: [slowest, 16_384, 40_000, 131_072]) ?? slowest,
            delay: .milliseconds(draw.one(of: [10, 50, 150, 300]) ?? 150))
    }

    func made() -> SimulatedLine { SimulatedLine(speed: speed, delay: delay) }

    var text: String { "\(Int(speed) * 8 / 1000) kbit/s, \(delay.wholeMilliseconds) ms" }
}

/// Breaks connections over slow lines off: what is on its way is lost, and the next moment all is well again.
struct LineFaults: Sendable {
    let world: World
    let owner: OwnerProcess

    func run() async {
        guard world.profile.weather != .calm, world.profile.hasSlowLines else { return }
        while !world.isQuiet, !Task.isCancelled {
            let (pause, number) = world.lines { draw in
                (draw.seconds(20...600), draw.index(world.holders.count + 1))
            }
            try? await world.scheduler.sleep(for: pause)
            guard !world.isQuiet, !Task.isCancelled else { return }
            if number == world.holders.count {
                guard owner.line != nil else { continue }
                owner.breakOff()
            } else {
                let holder = world.holders[number]
                guard holder.line != nil, let connection = holder.running?.connection else { continue }
                connection.breakOff()
            }
            world.tally.fault("slow line broken off")
            world.log("fault: a slow line is broken off")
        }
    }
}

extension SimulatedConnection {
    func breakOff() {
        setCut(true)
        setCut(false)
    }
}

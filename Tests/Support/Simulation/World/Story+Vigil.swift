import QuloudCore
import QuloudTestKit

/// What goes on for hours while the owner looks around every hour.
enum Vigil: Sendable {
    case deadHolder(HolderProcess)
    /// The wall clock only; the node goes on.
    case holdersClock(HolderProcess, by: Duration)
    case ownersClock(by: Duration)
    case brokerHangs(SimulatedFabric.Hang)

    static let names = [
        "holder dead from its first day", "holder's clock off for hours", "owner's clock off for hours",
        "broker stores nothing for hours", "broker does nothing for hours",
    ]

    var name: String {
        switch self {
        case .deadHolder: Self.names[0]
        case .holdersClock: Self.names[1]
        case .ownersClock: Self.names[2]
        case .brokerHangs(.store): Self.names[3]
        case .brokerHangs(.everything): Self.names[4]
        }
    }
}

extension Story {
    /// Days of an owner whose daemon runs, while something is wrong for hours or days.
    func vigil() async {
        guard !needsRecovery, await backup(owner) != nil else { return }
        // A pause for whatever happens anyway: what is tried here is one thing that lasts.
        let (trouble, hours) = world.vigils { draw -> (Vigil?, Int) in
            let days: Duration = .seconds(86_400 * draw.int(1...40) * (draw.chance(0.5) ? 1 : -1))
            guard let holder = draw.one(of: world.holders.filter { $0.lie == nil && $0.clock !== owner.clock }) else {
                return (nil, 0)
            }
            switch draw.index(5) {
            case 0, 1: return (.deadHolder(holder), draw.int(60...100))
            case 2: return (.holdersClock(holder, by: days), draw.int(2...60))
            case 3: return (.ownersClock(by: days), draw.int(2...100))
            default:
                // Whoever waits for it asks again every two seconds: each of these hours takes many steps.
                return (.brokerHangs(draw.one(of: SimulatedFabric.Hang.allCases) ?? .store), draw.int(2...30))
            }
        }
        guard let trouble else { return }
        world.tally.fault(trouble.name)
        world.log("vigil: \(trouble.name), \(hours) hours")
        set(trouble, true)
        await asDaemon {
            for _ in 0..<hours {
                await hour()
                if case .deadHolder(let holder) = trouble { holder.crash() }
            }
            set(trouble, false)
            if case .deadHolder(let holder) = trouble { await holder.start() }
            await hour()
        }
    }

    private func hour() async {
        world.scheduler.pass(.seconds(3500))
        try? await world.scheduler.sleep(for: .seconds(100))
    }

    private func asDaemon(_ body: () async -> Void) async {
        let isDaemon = owner.endSchedule()
        await owner.beginSchedule()
        await body()
        if !isDaemon { owner.endSchedule() }
    }

    private func set(_ trouble: Vigil, _ isOn: Bool) {
        switch trouble {
        case .deadHolder(let holder): if isOn { holder.crash() }
        case .holdersClock(let holder, let jump):
            if isOn { holder.clock.jump(by: jump) } else { holder.clock.correct() }
        case .ownersClock(let jump): if isOn { owner.clock.jump(by: jump) } else { owner.clock.correct() }
        case .brokerHangs(let hang): world.fabric.setHanging(isOn ? hang : nil)
        }
    }
}

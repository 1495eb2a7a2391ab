import Glibc
import QuloudCore
import QuloudOwner

/// Friends whose nodes are lost and replaced, and chunks that are healed meanwhile, for thousands of years: how often some chunk cannot be had any
/// more. Where copies go, when a silent node is given up, and what is to be placed again follows the rules of the product; time, files and networks
/// are left out, so that there are enough years to count in.
package struct Durability: Sendable {
    package struct Terms: Sendable {
        /// That a node is lost within 30 days, with all that it has.
        package var chance = 0.05
        /// `[audit] grace`, and `nil` where nothing heals.
        package var grace: Duration? = .seconds(72 * 3600)
        /// What was lost is placed again within this time: a home line sends so long at a few hundred gigabytes.
        package var healing: Duration = .seconds(4 * 86_400)
        /// A friend who lost a disk is back with an empty one.
        package var replacement: Duration = .seconds(14 * 86_400)
        package init() {}
    }

    private enum Event {
        case lost(node: Int)
        /// What a node had is placed again.
        case healed(chunks: [Int])
        case replaced(node: Int)
    }

    static let month = 30.0
    private let plan: SpreadPlan
    private let terms: Terms
    private var draw: Draw
    /// On which nodes pieces or copies of each chunk are: a bit for each.
    private var chunks: [UInt64]
    private var alive: UInt64
    private var loads: [Int]
    /// By time in days; few at any time.
    private var events: [(at: Double, event: Event)] = []
    /// Chunks that miss a place since no node was free.
    private var waiting: [Int] = []
    /// Over all stretches: the chunks that went in the loss that ended one, and the places that went before.
    private(set) var lostChunks = 0
    private(set) var repairs = 0
    /// As everything was placed at first.
    private var start: (chunks: [UInt64], loads: [Int])

    /// - Parameter chunks: so many that any nodes have some in common, as in a backup of any size.
    package init(_ plan: SpreadPlan, _ terms: Terms, seed: UInt64, chunks: Int = 1000) {
        (self.plan, self.terms) = (plan, terms)
        draw = Draw(seed: seed, stream: 14)
        self.chunks = [UInt64](repeating: 0, count: chunks)
        (alive, loads) = (UInt64.max >> UInt64(64 - plan.nodes), [Int](repeating: 0, count: plan.nodes))
        start = ([], [])
        for chunk in 0..<chunks { for _ in 0..<plan.total { place(chunk) } }
        start = (self.chunks, loads)
    }

    /// How many of some stretches of time ended with a loss; after one everything begins anew.
    package mutating func losses(in stretches: Int, ofDays days: Double) -> Int {
        var count = 0
        for _ in 0..<stretches {
            begin()
            if !survives(days) { count += 1 }
        }
        return count
    }

    private mutating func begin() {
        (alive, events, waiting) = (UInt64.max >> UInt64(64 - plan.nodes), [], [])
        (chunks, loads) = start
        for node in 0..<plan.nodes { expect(.lost(node: node), after: life()) }
    }

    private mutating func expect(_ event: Event, after days: Double, from now: Double = 0) {
        events.append((now + days, event))
    }

    /// Nodes are lost at any time alike, so many of them in a month.
    private mutating func life() -> Double {
        let rate = -log(1 - min(max(terms.chance, 1e-9), 0.999)) / Self.month
        return -log(1 - draw.unit()) / rate
    }

    /// At the emptiest of the nodes that have nothing of it. False when there is none.
    @discardableResult
    private mutating func place(_ chunk: Int) -> Bool {
        let free = alive & ~chunks[chunk]
        guard free != 0 else { return false }
        // Of two drawn ones the emptier: as even as choosing among all, and no two chunks lie alike.
        func drawn(_ draw: inout Draw) -> Int {
            var (left, skip) = (free, draw.index(free.nonzeroBitCount))
            while skip > 0 {
                left &= left - 1
                skip -= 1
            }
            return left.trailingZeroBitCount
        }
        let (one, other) = (drawn(&draw), drawn(&draw))
        let node = loads[other] < loads[one] ? other : one
        chunks[chunk] |= 1 << UInt64(node)
        loads[node] += 1
        return true
    }

    /// False when a chunk cannot be had any more.
    private mutating func survives(_ days: Double) -> Bool {
        while let next = events.indices.min(by: { events[$0].at < events[$1].at }), events[next].at < days {
            let (now, event) = events.remove(at: next)
            switch event {
            case .lost(let node):
                guard let lost = lose(node) else { return false }
                if let grace = terms.grace {
                    expect(.healed(chunks: lost), after: (grace + terms.healing).inDays, from: now)
                    expect(.replaced(node: node), after: terms.replacement.inDays, from: now)
                }
            case .healed(let chunks): for chunk in chunks where !place(chunk) { waiting.append(chunk) }
            case .replaced(let node):
                alive |= 1 << UInt64(node)
                expect(.lost(node: node), after: life(), from: now)
                let pending = waiting
                waiting = []
                for chunk in pending where !place(chunk) { waiting.append(chunk) }
            }
        }
        return true
    }

    /// The chunks that it had; `nil` when one of them has too few places left.
    private mutating func lose(_ node: Int) -> [Int]? {
        let bit: UInt64 = 1 << UInt64(node)
        alive &= ~bit
        loads[node] = 0
        var lost: [Int] = []
        for chunk in chunks.indices where chunks[chunk] & bit != 0 {
            chunks[chunk] &= ~bit
            lost.append(chunk)
        }
        let gone = lost.count { chunks[$0].nonzeroBitCount < plan.needed }
        lostChunks += gone
        guard gone == 0 else { return nil }
        repairs += lost.count
        return lost
    }
}

extension Duration {
    var inDays: Double { inSeconds / 86_400 }
}

import QuloudCore

/// What a seed makes of a world: its size, and how badly things go.
struct Profile: Sendable {
    enum Weather: String, Sendable, CaseIterable { case calm, mild, wild }

    let weather: Weather
    let holders: Int
    let quorum: Int
    /// Chunks of files lie in pieces, as many of which may be lost as copies of others.
    let pieces: PieceCounts?
    /// How the holder with that number lies, if it does.
    let liars: [Int: Lie]
    /// Somebody on the broker vouches for what is stored, in the names of others.
    let hasStranger: Bool
    /// Somebody on the broker orders what is being stored for themselves, and forwards tickets.
    let hasThief: Bool
    /// The owner's daemon is the first holder, too.
    let isOwnerHolder: Bool
    let diskBytes: Int64
    let actions: Int
    let lease: Duration
    let auditBatchBytes: Int
    /// Copies from which on a node proves all that it has.
    let largeFrom: Int
    /// Probabilities for each message.
    let drop, double, delay, damage, unconfirmed: Double
    /// Time between two larger faults.
    let faultEvery: Duration?
    let slowness: Double
    /// What lies between the owner, or the holder with that number, and the broker, where that takes time.
    let ownerLine: LineProfile?
    let holderLines: [Int: LineProfile]
    /// Chunks are as large as they are outside, and there is a file of some of them.
    let areChunksLarge: Bool
    /// The owner's node runs, and does by itself what it does, beside everything that the owner asks for.
    let isDaemon: Bool
    /// For how long holders let go of nothing.
    let guardFor: Duration
    /// Days in which one holder may be dead, brokers hang and clocks are off.
    let hasVigil: Bool

    init(_ draw: inout Draw) {
        let weather = draw.one(weighted: [(Weather.calm, 2), (.mild, 4), (.wild, 4)]) ?? .mild
        self.weather = weather
        quorum = draw.int(2...3)
        let ownHolder = draw.chance(0.2)
        isOwnerHolder = ownHolder
        holders = quorum + draw.int(0...2) + (ownHolder ? 1 : 0)
        var lies: [Int: Lie] = [:]
        if draw.chance(0.5) {
            // All but one may lie: a quorum of liars is what an audit is for.
            let count = draw.int(1...holders - 1 - (ownHolder ? 1 : 0))
            for number in holders - count..<holders { lies[number] = draw.one(of: Lie.allCases) }
        }
        liars = lies
        hasStranger = draw.chance(0.3)
        diskBytes = draw.chance(0.1) ? Int64(4 * Limits.sealedChunkSizeMax + draw.int(50_000...400_000)) : 1 << 32
        actions = draw.int(4...8)
        lease = .seconds(86_400 * draw.int(20...180))
        auditBatchBytes = draw.chance(0.5) ? 64 << 20 : draw.int(1...60_000)
        let badness = weather == .calm ? 0 : weather == .mild ? 0.03 : 0.15
        drop = draw.chance(0.7) ? badness * draw.unit() : 0
        double = draw.chance(0.7) ? badness * draw.unit() : 0
        delay = draw.chance(0.7) ? badness * 2 * draw.unit() : 0
        damage = draw.chance(0.5) ? badness * draw.unit() : 0
        unconfirmed = draw.chance(0.5) ? badness * draw.unit() : 0
        faultEvery =
            weather == .calm
            ? nil : weather == .mild ? draw.seconds(5...40) : draw.milliseconds(500...8000)
        slowness = draw.chance(0.2) ? 0.02 * draw.unit() : 0
        hasThief = draw.chance(0.3)
        var lines: [Int: LineProfile] = [:]
        var isOwnerSlow = false
        let hasSlowLines = draw.chance(0.25)
        areChunksLarge = hasSlowLines && draw.chance(0.2)
        if hasSlowLines {
            for number in 0..<holders where draw.chance(0.5) {
                lines[number] = .drawn(&draw, areChunksLarge: areChunksLarge)
            }
            isOwnerSlow = lines.isEmpty || draw.chance(0.6)
        }
        holderLines = lines
        hasVigil = draw.chance(0.2)
        ownerLine = isOwnerSlow ? .drawn(&draw, areChunksLarge: areChunksLarge) : nil
        isDaemon = draw.chance(0.5)
        guardFor = draw.chance(0.5) ? .zero : .seconds(86_400 * draw.int(1...30))
        let others = holders - (ownHolder ? 1 : 0)
        pieces = draw.chance(0.4) ? PieceCounts(needed: draw.int(1...2), total: draw.int(quorum...others)) : nil
        largeFrom = draw.chance(0.4) ? draw.int(1...20) : 1024
    }

    var hasSlowLines: Bool { ownerLine != nil || !holderLines.isEmpty }

    /// The whole of it in a line, for whoever replays.
    var text: String {
        var parts = ["\(weather)", "\(holders) holders", "quorum \(quorum)"]
        parts += liars.sorted { $0.key < $1.key }.map { "holder \($0.key + 1) lies: \($0.value)" }
        parts += holderLines.sorted { $0.key < $1.key }.map { "holder \($0.key + 1)'s line: \($0.value.text)" }
        if let ownerLine { parts.append("the owner's line: \(ownerLine.text)") }
        if let pieces { parts.append("pieces, \(pieces)") }
        if hasStranger { parts.append("a stranger forges receipts") }
        if hasThief { parts.append("a thief takes tickets") }
        if areChunksLarge { parts.append("large chunks") }
        if isDaemon { parts.append("the owner's node runs") }
        if isOwnerHolder { parts.append("the owner is holder 1") }
        return parts.joined(separator: ", ")
    }
}

/// Where a table's rows lie in BFV plaintexts. Each category has the same slots in every block, so a single ciphertext
/// selects any of them, however many there are.
struct SlotPlan: Sendable {
    private static let slotCount = BFVParameters.table.slots
    /// Makes every amount positive, so that a slot of a result is 0 only if the query leaves its row out.
    private static let bias = 1 - Amount.range.lowerBound

    /// As few as will do.
    let blocks: Int
    private let counts: [Int]
    private var slots: [Range<Int>] = []

    /// - Parameter counts: the rows of each category; at most `TableShape.categoriesMax` of them.
    init(counts: [Int]) {
        func widths(_ blocks: Int) -> [Int] { counts.map { ($0 + blocks - 1) / blocks } }
        var blocks = max(1, counts.reduce(0, +) / Self.slotCount)
        while widths(blocks).reduce(0, +) > Self.slotCount { blocks += 1 }
        self.blocks = blocks
        self.counts = counts
        for width in widths(blocks) {
            let start = slots.last?.upperBound ?? 0
            slots.append(start..<start + width)
        }
    }

    /// One plaintext that marks the slots with a row, and one with the amounts.
    /// - Parameter amounts: by category.
    func plaintexts(ofBlock block: Int, _ amounts: [[Int]]) -> [[Int]] {
        var values = [Int](repeating: 0, count: Self.slotCount)
        for (own, amounts) in zip(slots, amounts) {
            for (slot, amount) in zip(own, amounts.dropFirst(block * own.count)) { values[slot] = amount + Self.bias }
        }
        return [values.map { $0.signum() }, values]
    }

    func query(selecting wanted: Set<Int>) -> [Int] {
        slots.enumerated().flatMap { repeatElement(wanted.contains($0.offset) ? 1 : 0, count: $0.element.count) }
    }

    /// The slots of a block that have a row of these categories, in order.
    func filledSlots(of wanted: Set<Int>, inBlock block: Int) -> [Int] {
        wanted.sorted().flatMap { slots[$0].prefix(max(0, counts[$0] - block * slots[$0].count)) }
    }

    static func amount(in slot: Int) -> Int { slot - bias }
}

/// Tables of format 1 have no counts. Their rows are in the file's order, with a ciphertext that marks each category.
extension TableRecord {
    func query(selecting wanted: Set<Int>) -> [[Int]] {
        if let counts { return [SlotPlan(counts: counts).query(selecting: wanted)] }
        return shape.categories.indices.map {
            Array(repeating: wanted.contains($0) ? 1 : 0, count: BFVParameters.table.slots)
        }
    }

    /// The selected amounts in a block's result; nil if no honest evaluation gives these slots.
    func amounts(in slots: [Int], ofBlock block: Int, selecting wanted: Set<Int>) -> [Int]? {
        let filled = slots.indices.filter { slots[$0] != 0 }
        let areRows =
            if let counts {
                filled == SlotPlan(counts: counts).filledSlots(of: wanted, inBlock: block)
            } else {
                filled.allSatisfy { block * BFVParameters.table.slots + $0 < shape.rows }
            }
        let amounts = filled.map { SlotPlan.amount(in: slots[$0]) }
        return areRows && amounts.allSatisfy(Amount.range.contains) ? amounts : nil
    }
}

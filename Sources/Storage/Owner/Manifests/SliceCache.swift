import QuloudCore

/// Decides which chunks are fetched for segments that are read in a known order, and which slices of them are kept for later.
///
/// After years of small changes, neighbouring files lie in different bundles. So each fetch also serves the expected segments
/// in the same chunk. When those exceed the capacity, the ones that are needed last give way, and are fetched again.
struct SliceCache: Sendable {
    private struct Key: Hashable {
        let chunk: ChunkID
        let offset: Int
        let length: Int

        init(_ segment: Segment) { (chunk, offset, length) = (segment.chunk.id, segment.chunkOffset, segment.length) }
    }

    /// One expected segment. Turns are numbered from the start of the reading.
    private struct Turn {
        let key: Key
        /// No earlier turn needs the same bytes. Only such a turn has a slice.
        var isFirst: Bool
        var slice: ChunkSlice?
        var nextOfKey: Int?
        var nextOfChunk: Int?
    }

    private(set) var keptBytes = 0
    private var capacity: Int
    private var turns = NumberedQueue<Turn>()
    /// The first and the last turn of each.
    private var keys: [Key: (first: Int, last: Int)] = [:]
    private var chunks: [ChunkID: (first: Int, last: Int)] = [:]
    /// The turns before this one have begun.
    private var dueEnd = 0

    init(capacity: Int) { self.capacity = capacity }

    /// The capacity for an owner with this `memory_max`. It always holds two bundles.
    static func capacity(within memoryMax: Int) -> Int { min(max(memoryMax / 4 * 3, 2 << 20), 32 << 20) }

    mutating func resize(to capacity: Int) {
        self.capacity = capacity
        trim()
    }

    /// Announces a segment, behind all that were announced before.
    mutating func expect(_ segment: Segment) {
        let (key, number) = (Key(segment), turns.numbers.upperBound)
        let (same, neighbours) = (keys[key], chunks[key.chunk])
        if let same { turns[same.last].nextOfKey = number }
        if let neighbours { turns[neighbours.last].nextOfChunk = number }
        keys[key] = (same?.first ?? number, number)
        chunks[key.chunk] = (neighbours?.first ?? number, number)
        turns.append(Turn(key: key, isFirst: same == nil))
    }

    /// The next `count` expected segments are now taken or left out. Earlier ones are no longer needed.
    mutating func begin(_ count: Int) {
        pass(upTo: dueEnd)
        dueEnd += count
    }

    /// The slice of any segment, expected or not. If there is an order, the caller must deliver it.
    mutating func take(_ segment: Segment) -> (slice: ChunkSlice, order: ChunkOrder?) {
        let key = Key(segment)
        let turn = keys[key]?.first
        let kept = turn.flatMap { turns[$0].slice }
        if let turn, turn < dueEnd { pass(upTo: turn + 1) }
        if let kept { return (kept, nil) }
        let slice = ChunkSlice(offset: key.offset, length: key.length)
        let others = reserve(beside: slice, key)
        trim()
        return (slice, ChunkOrder(segment.chunk, for: [slice] + others.compactMap { turns[$0].slice }))
    }

    /// Gives a slice to each turn of the same chunk that lacks one. Returns the turns whose slices are new.
    private mutating func reserve(beside slice: ChunkSlice, _ key: Key) -> [Int] {
        var reserved: [Int] = []
        var next = chunks[key.chunk]?.first
        while let number = next {
            let turn = turns[number]
            next = turn.nextOfChunk
            guard turn.isFirst, turn.slice == nil else { continue }
            keptBytes += turn.key.length
            if turn.key == key {
                turns[number].slice = slice
            } else {
                turns[number].slice = ChunkSlice(offset: turn.key.offset, length: turn.key.length)
                reserved.append(number)
            }
        }
        return reserved
    }

    private mutating func trim() {
        for number in turns.numbers.reversed() {
            guard keptBytes > capacity else { return }
            keptBytes -= turns[number].slice?.length ?? 0
            turns[number].slice = nil
        }
    }

    /// A slice goes on to the next turn that needs the same bytes.
    private mutating func pass(upTo end: Int) {
        while turns.numbers.lowerBound < end, let turn = turns.popFirst() {
            if let next = turn.nextOfChunk {
                chunks[turn.key.chunk]?.first = next
            } else {
                chunks[turn.key.chunk] = nil
            }
            guard let next = turn.nextOfKey else {
                keys[turn.key] = nil
                keptBytes -= turn.slice?.length ?? 0
                continue
            }
            keys[turn.key]?.first = next
            turns[next].isFirst = true
            turns[next].slice = turn.slice
        }
    }
}

/// First in, first out. An item keeps its number while earlier ones leave.
private struct NumberedQueue<Item: Sendable>: Sendable {
    private(set) var numbers = 0..<0
    private var ring: [Item?] = []

    subscript(number: Int) -> Item {
        get {
            guard numbers.contains(number), let item = ring[number % ring.count] else {
                preconditionFailure("not in the queue")
            }
            return item
        }
        set { ring[number % ring.count] = newValue }
    }

    mutating func append(_ item: Item) {
        if numbers.count == ring.count { grow() }
        ring[numbers.upperBound % ring.count] = item
        numbers = numbers.lowerBound..<numbers.upperBound + 1
    }

    mutating func popFirst() -> Item? {
        guard let first = numbers.first else { return nil }
        numbers = numbers.dropFirst()
        return ring[first % ring.count].take()
    }

    private mutating func grow() {
        var larger = [Item?](repeating: nil, count: max(16, ring.count * 3 / 2))
        for number in numbers { larger[number % larger.count] = self[number] }
        ring = larger
    }
}

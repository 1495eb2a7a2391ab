/// The search for the chunks that make an aggregate proof wrong: pure.
///
/// A wrong proof over several chunks is evidence against none of them, so their list is halved and each half is asked
/// for by itself. Every part ends in one of two ways. It is *settled* when its proof holds or covers a single chunk.
/// It is *abandoned* when the search has used up its time, which happens only if the holder draws it out.
struct Bisection<Item> {
    enum Step {
        /// The response to this part is evidence.
        case settled
        /// The response says nothing, and the halves are asked next.
        case split
    }

    /// The time for all requests after the first.
    static var timeMax: Duration { .seconds(600) }

    /// A stack, so that the search settles chunks early and a deadline leaves few of them open.
    private var parts: [[Item]]
    private var timeLeft: Duration
    private var hasSplit = false

    init(_ items: [Item], within time: Duration = timeMax) { (parts, timeLeft) = (items.isEmpty ? [] : [items], time) }

    /// The part to ask for; nil when the search has ended.
    var next: [Item]? { hasSplit && timeLeft <= .zero ? nil : parts.last }

    /// The items that are not settled. Once the search has ended, these are the abandoned ones.
    var open: [Item] { Array(parts.reversed().joined()) }

    /// Takes the response to `next`.
    mutating func note(holds: Bool, after time: Duration) -> Step {
        if hasSplit { timeLeft -= time }
        guard let part = parts.popLast(), !holds, part.count > 1 else { return .settled }
        hasSplit = true
        let middle = part.count / 2
        parts += [Array(part[middle...]), Array(part[..<middle])]
        return .split
    }
}

/// How many chunks are fetched at a time: more while they come soon, so that several holders are kept busy, and fewer while
/// they come late: on a slow link a single one, for what is under way holds up itself, and a server lets go of a client that
/// does not take in what waits for it in some seconds.
struct FetchWindow: Equatable {
    private(set) var width = 2
    private static let widths = 1...20
    private static let soon: Duration = .seconds(1)
    private static let late: Duration = .seconds(3)

    /// - Parameter took: from the question to the opened chunk.
    mutating func note(_ took: Duration) {
        if took < Self.soon { width += 1 } else if took > Self.late { width -= 1 }
        width = min(max(width, Self.widths.lowerBound), Self.widths.upperBound)
    }
}

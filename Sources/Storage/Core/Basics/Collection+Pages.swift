extension Collection {
    /// The elements in order, in arrays of `size` and a shorter last one.
    package func pages(of size: Int) -> [[Element]] {
        var pages: [[Element]] = []
        var start = startIndex
        while start != endIndex {
            let end = index(start, offsetBy: Swift.max(size, 1), limitedBy: endIndex) ?? endIndex
            pages.append(Array(self[start..<end]))
            start = end
        }
        return pages
    }
}

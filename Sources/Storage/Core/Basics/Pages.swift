/// A long list that is read one page at a time, so that it never has to fit into memory. An empty page ends it.
package struct Pages<Item: Sendable, Failure: Error>: AsyncSequence, AsyncIteratorProtocol, Sendable {
    package typealias Reader = @Sendable (_ last: Item?) async throws(Failure) -> [Item]

    private let read: Reader
    private var last: Item?

    /// - Parameter read: returns the page after the given item, or the first page for nil.
    package init(_ read: @escaping Reader) { self.read = read }

    package func makeAsyncIterator() -> Self { self }

    package mutating func next() async throws(Failure) -> [Item]? {
        let page = try await read(last)
        guard let end = page.last else { return nil }
        last = end
        return page
    }
}

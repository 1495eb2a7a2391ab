import QuloudCore
import Testing

@Suite struct PagesTests {
    private struct Unreadable: Error {}

    @Test(arguments: [0, 1, 3, 7]) func eachItemComesOnceAndInOrder(count: Int) async {
        let items = Array(0..<count)
        let pages = Pages<Int, Never> { last in Array(items.filter { $0 > last ?? -1 }.prefix(3)) }
        var read: [[Int]] = []
        for await page in pages { read.append(page) }
        #expect(read == items.pages(of: 3))
    }

    @Test func anErrorIsNotTakenForTheEnd() async throws {
        var pages = Pages<Int, any Error> { last in
            guard last == nil else { throw Unreadable() }
            return [1]
        }
        #expect(try await pages.next() == [1])
        await #expect(throws: Unreadable.self) { try await pages.next() }
    }
}

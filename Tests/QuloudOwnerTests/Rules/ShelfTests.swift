import QuloudCore
import QuloudOwner
import Testing

@Suite struct ShelfTests {
    @Test(.timeLimit(.minutes(10))) func aCancelledCallerLeavesTheLoadToTheOthers() async throws {
        let shelf = Shelf<Int, String>(capacity: 1)
        let (began, loaded) = (Promise<Void>(), Promise<String>())
        let first = Task {
            try await shelf.value(1, size: 1) {
                began.fulfil(.success(()))
                return try await loaded.value()
            }
        }
        try await began.value()
        first.cancel()
        await #expect(throws: CancellationError.self) { try await first.value }
        loaded.fulfil(.success("once"))
        #expect(try await shelf.value(1, size: 1) { "twice" } == "once")
    }
}

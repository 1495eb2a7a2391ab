import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudStores
import QuloudTestKit
import Testing

/// What `DeedStore` promises, of the files and of their twin in memory.
@Suite struct DeedStoreTests {
    private static let (one, two) = (SHA256.hash([1]), SHA256.hash([2]))

    private func keepsWhatItWasGiven(_ store: any DeedStore, reopened: () -> any DeedStore) async throws {
        #expect(try await store.all().isEmpty)
        try await store.keep(nil, as: Self.one)
        try await store.keep([1, 2, 3], as: Self.one)
        try await store.keep([4], as: Self.two)
        try await store.keep([5, 6], as: Self.one)
        #expect(try await reopened().all() == [Self.one: [5, 6], Self.two: [4]])
        try await store.keep(nil, as: Self.one)
        #expect(try await reopened().all() == [Self.two: [4]])
    }

    @Test func filesKeepIt() async throws {
        try await TestFolder.with { folder in
            let path = String(decoding: folder["deeds"], as: UTF8.self)
            try await keepsWhatItWasGiven(FileDeedStore(path)) { FileDeedStore(path) }
            // A write that was interrupted left something behind.
            try folder.file("deeds/.tmp-1", "half")
            #expect(try await FileDeedStore(path).all().count == 1)
        }
    }

    @Test func memoryKeepsIt() async throws {
        let store = InMemoryDeedStore()
        try await keepsWhatItWasGiven(store) { store }
    }
}

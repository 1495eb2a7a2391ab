import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudDaemon

/// A copy of a store that lacks its small files is never mistaken for a wrong place or for something in the way.
@Suite struct IncompleteStoreTests {
    private func choice(_ place: String) -> StoreChoice {
        var store = Configuration.Store()
        (store.name, store.place) = ("usb", place)
        return StoreChoice(store)
    }

    private func write(_ bytes: [UInt8], as name: String, in folder: String) throws {
        mkdir(folder, 0o700)
        try AtomicFile.write(bytes, to: Array("\(folder)/\(name)".utf8), permissions: 0o600)
    }

    private func makeKeys() throws -> OwnerKeys {
        try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 1, count: 32)))
    }

    @Test(arguments: ["heads", "3f"]) func theMissingFilesAreNamed(kept: String) async throws {
        try await withTemporaryFolder { place in
            let (keys, folder) = (try makeKeys(), place + "/quloud-store")
            mkdir(folder, 0o700)
            try write([1], as: "\(keys.headKey).1.20000", in: "\(folder)/\(kept)")
            try write([], as: "other", in: folder + "/tmp")
            for named in [place, folder] {
                let failure = await #expect(throws: Failure.self) { try await choice(named).found(for: keys) }
                #expect(failure?.message.hasSuffix("lacks the files \"format\" and \"key\"") == true)
            }
            let failure = await #expect(throws: Failure.self) { try await StoreCheck(choice(place)).run() }
            #expect(failure?.message.contains("is incomplete") == true)
        }
    }

    @Test func theHintGivesAMarkerThatOpensTheStore() async throws {
        try await withTemporaryFolder { place in
            let (keys, folder) = (try makeKeys(), place + "/quloud-store")
            let secret = SecretBytes(copying: [UInt8](repeating: 2, count: NodeKeys.secretCount))
            try write(StoreKeyFile(.init(secret: secret, name: "usb"), for: keys).bytes, as: "key", in: folder)
            try write([1], as: "\(keys.headKey).1.20000", in: folder + "/heads")
            let failure = await #expect(throws: Failure.self) { try await choice(place).found(for: keys) }
            let marker = try #require(failure?.hint?.split(separator: "'").dropFirst().first)
            try write(Array(String(marker).replacing("\\n", with: "\n").utf8), as: "format", in: folder)
            let id = try NodeKeys(secret: secret).id
            #expect(try await choice(place).found(for: keys).id == id.description)
        }
    }

    @Test(arguments: [("rclone:box:usb", "/"), ("rclone:box:", ""), ("s3://a/b/", "")])
    func aDisksStoreOnAServerIsPointedOut(place: String, separator: String) async {
        let server = InMemoryStorePlace(StoreKind(place: place))
        server.setPlugged(true)
        #expect(await choice(place).incompleteStore(on: server.medium()) == nil)
        server.change { $0.files["quloud-store/format"] = [1] }
        let failure = await choice(place).incompleteStore(on: server.medium())
        #expect(failure?.hint?.hasSuffix(" \(place)\(separator)quloud-store") == true)
    }

    @Test func otherFilesAreNoStore() async throws {
        try await withTemporaryFolder { place in
            try write([1], as: "main", in: place + "/heads")
            try write([1], as: "object", in: place + "/3f")
            let failure = await #expect(throws: Failure.self) { try await choice(place).found(for: nil) }
            #expect(failure?.message == "there is no store in \(place)")
        }
    }
}

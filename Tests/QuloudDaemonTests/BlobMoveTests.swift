import FoundationEssentials
import Glibc
import QuloudCore
import QuloudFiles
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudDaemon

@Suite struct BlobMoveTests {
    private struct Scene {
        let move: BlobMove
        let old: String
        let new: String
        let id: StoreID

        init(_ folder: String) async throws {
            (move, old, new) = (BlobMove(DataDirectory(path: folder)), folder + "/old", folder + "/new")
            id = try await FileBlobStore.open(Array(old.utf8)).id
            mkdir(new, 0o700)
            for name in ["00/grows", "01/goes", "ff/stays"] { try write(name, name) }
        }

        func write(_ name: String, _ text: String) throws {
            try text.write(toFile: "\(old)/\(name)", atomically: false, encoding: .utf8)
        }
        func read(_ path: String) -> String? { try? String(contentsOfFile: path, encoding: .utf8) }
        func copy() async throws { try await move.copy(from: old, to: new, needed: 0) { _ in } }

        /// As the holder starts.
        func open(_ place: String) async throws {
            try await move.complete(at: place)
            _ = try await FileBlobStore.open(Array(place.utf8), expecting: id)
            try await move.conclude(at: place) { Issue.record("\($0)") }
        }
    }

    enum Interruption: CaseIterable { case none, afterTheCopy, afterTheSeal }

    @Test(arguments: Interruption.allCases)
    func whatTheHolderWritesDuringAMoveArrives(_ interruption: Interruption) async throws {
        try await withTemporaryFolder { folder in
            let scene = try await Scene(folder)
            try await scene.copy()
            #expect(throws: (any Error).self) { try FileBlobStore.inspect(Array(scene.new.utf8), expecting: scene.id) }
            if interruption == .afterTheSeal { try await scene.move.complete(at: scene.new) }
            if interruption != .none { try await scene.open(scene.old) }
            try scene.write("00/grows", "00/GROWS")
            try scene.write("02/comes", "new")
            unlink(scene.old + "/01/goes")
            try await scene.open(scene.new)
            let found = ["00/grows", "01/goes", "02/comes", "ff/stays"].map { scene.read("\(scene.new)/\($0)") }
            #expect(found == ["00/GROWS", nil, "new", "ff/stays"])
            #expect(!FileAccess.exists(scene.old))
            try await scene.open(scene.new)
        }
    }

    @Test func anUnmountedSourceIsNotMirroredAsEmpty() async throws {
        try await withTemporaryFolder { folder in
            let scene = try await Scene(folder)
            try await scene.copy()
            rename(scene.old, folder + "/away")
            mkdir(scene.old, 0o700)
            await #expect(throws: Failure.self) { try await scene.open(scene.new) }
            #expect(scene.read(scene.new + "/ff/stays") == "ff/stays")
        }
    }

    @Test func aFolderWithOtherContentIsRefused() async throws {
        try await withTemporaryFolder { folder in
            let scene = try await Scene(folder)
            mkdir(scene.new + "/00", 0o700)
            await #expect(throws: Failure.self) { try await scene.copy() }
        }
    }
}

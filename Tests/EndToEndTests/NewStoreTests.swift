import Foundation
import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

/// What `stores add` says about a new store.
@Suite(.timeLimit(.minutes(10))) struct NewStoreTests {
    @Test func aNewDiskIsNotPromisedTheSetsThatNameOtherDestinations() async throws {
        let folder = try TestFolder()
        let node = Node("nas", in: folder, Broker.everywhere)
        _ = try await node.make(with: ["init"])
        for name in ["usb", "big", "films"] { mkdir("\(folder.path)/\(name)", 0o700) }
        try folder.write("films/one", "film")
        try await node.must("stores", "add", "usb", "\(folder.path)/usb")
        try await node.must("sets", "add", "films", "\(folder.path)/films", "--to", "usb")
        try await node.must("backup", "films")
        let added = try await node.run("stores", "add", "big", "\(folder.path)/big").text
        #expect(added.contains("no backup set goes there yet") && !added.contains("copies your existing backups"))
        #expect(added.contains("quloud sets edit films --to usb --to big"))
        #expect(try await node.run("stores", "add", "box", "box:backups").text.contains("rclone:REMOTE:PATH"))
    }
}

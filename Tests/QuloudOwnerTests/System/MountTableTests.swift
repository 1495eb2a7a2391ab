import Testing

@testable import QuloudSystem

@Suite struct MountTableTests {
    @Test func foldersWithSpacesAreReadAsTheyAre() {
        let text = "quloud /home/ada/my\\040snapshots fuse.quloud ro,nosuid 0 0\n/dev/sda1 / ext4 rw 0 0\nbroken\n"
        #expect(
            MountTable.parse(Array(text.utf8)) == [
                .init(folder: Array("/home/ada/my snapshots".utf8), type: "fuse.quloud"),
                .init(folder: Array("/".utf8), type: "ext4"),
            ])
        #expect(MountTable.read().contains { $0.folder == Array("/".utf8) })
    }
}

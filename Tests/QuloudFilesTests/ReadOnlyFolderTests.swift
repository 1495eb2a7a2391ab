import Glibc
import QuloudCore
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudFiles

#if compiler(>=6.3)
    @Suite struct ReadOnlyFolderTests {
        @Test(.enabled(if: geteuid() == 0, "changing the user needs root"))
        func aSecondRestoreAddsToAReadOnlyFolderAndKeepsItsMode() async throws {
            try await TestFolder.with { folder in
                try FileDescriptor.open(folder.path, O_RDONLY).setPermissions(0o777)
                await #expect(processExitsWith: .success) { [path = folder.path as SystemPath] in
                    guard setgroups(0, nil) == 0, setgid(65534) == 0, setuid(65534) == 0 else { exit(9) }
                    let folder = TestFolder(path: path)
                    let attributes = plainAttributes(mode: 0o555)
                    let first = try FileRestoreTree(root: folder["root"], overwrite: false)
                    let names = ["small", "large", "folder", "link", "name", "untouched"]
                    for name in names {
                        _ = try await first.makeDirectory(.of(name), isReset: false)
                        _ = try await first.finishDirectory(.of(name), origin: .made, attributes: attributes)
                    }
                    let root = try folder.directory(Array("root".utf8))
                    let tree = try FileRestoreTree(root: folder["root"], overwrite: false)
                    for name in names { #expect(try await tree.makeDirectory(.of(name), isReset: false) == .found) }
                    let file = SmallFile(path: try .of("small/new"), content: [1], attributes: attributes)
                    _ = try await tree.makeFiles([file])[0].get()
                    _ = try await tree.makeFile(.of("large/new"), size: 1, continuing: nil)
                    #expect(try await tree.makeDirectory(.of("folder/new"), isReset: false) == .made)
                    _ = try await tree.makeSymlink(.of("link/new"), target: [97], attributes: attributes)
                    try await tree.makeHardLink(.of("name/new"), to: file.path)
                    #expect(try root.status(of: Array("untouched".utf8)).permissions == 0o555)
                    for name in names {
                        _ = try await tree.finishDirectory(.of(name), origin: .found, attributes: nil)
                        #expect(try root.status(of: Array(name.utf8)).permissions == 0o555)
                    }
                }
            }
        }
    }
#endif

import Foundation
import Glibc
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudNATS

@Suite(.timeLimit(.minutes(10))) struct LocalPlaceTests {
    /// In the server's place, `wc -c broker.conf` tells whether it can open the file behind that name.
    @Test(.enabled(if: ServerSandbox.hasLandlock), arguments: [false, true])
    func aServerReadsOnlyItsOwnFolder(isOutside: Bool) async throws {
        let folder = try TestFolder()
        let place = LocalPlace(path: folder.path + "/server")
        _ = try await place.open()
        try await place.put(.configuration, Array("12345".utf8))
        let configuration = folder.path + "/server/broker.conf"
        if isOutside {
            try #require(unlink(configuration) == 0 && symlink("/etc/passwd", configuration) == 0)
        }
        let output = try FileDescriptor.open(Array((folder.path + "/log").utf8), O_WRONLY | O_CREAT, mode: 0o600)
        let program = try FileDescriptor.open(Array("/usr/bin/wc".utf8), O_RDONLY)
        let launch = ServerLaunch(
            path: "/usr/bin/wc", program: program, environment: [], output: output, bindsLowPorts: false)
        _ = try await place.start(launch).wait()
        #expect(folder.read("log").contains(isOutside ? "Permission denied" : "5 broker.conf"))
    }
}

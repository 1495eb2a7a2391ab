import FoundationEssentials
import QuloudConfiguration
import QuloudControl
import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Tells the web UI why the packaged node has ended. The node leaves the reason in a file, and quloud-notice.service
/// serves it on the node's port until the node is started again.
package enum StartNotice {
    private static let option = "--notice-service"
    private static let reasonFile = Array("/run/quloud/failure.json".utf8)

    /// Where the web UI last was, for when the configuration cannot be read.
    private struct LastPage: Codable, Equatable {
        let isEnabled: Bool
        let listen: String
        let hosts: [String]
        let certificateFile: String
        let keyFile: String
        let hasOwnCertificate: Bool

        init(_ page: Configuration.Page) {
            (isEnabled, listen, hosts) = (page.enabled, page.listen, page.hosts)
            (certificateFile, keyFile, hasOwnCertificate) = (
                page.tlsCertificateFile, page.tlsKeyFile, page.ownCertificate
            )
        }

        var page: Configuration.Page {
            var page = Configuration().page
            (page.enabled, page.listen, page.hosts) = (isEnabled, listen, hosts)
            (page.tlsCertificateFile, page.tlsKeyFile, page.ownCertificate) = (
                certificateFile, keyFile, hasOwnCertificate
            )
            return page
        }
    }

    private struct Stage: OperationRunner {
        let reason: Failure

        func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
            throw reason
        }
    }

    private static func lastPage(in directory: DataDirectory) -> StateFile<LastPage> {
        StateFile(json: "page-last.json", in: directory.state, remedy: "the node writes it again")
    }

    /// It blocks.
    static func remember(_ page: Configuration.Page, in directory: DataDirectory) {
        guard directory.path == ConfigurationPaths.machineDataDirectory else { return }
        let file = lastPage(in: directory)
        if file.readOrDiscard() != LastPage(page) { try? file.write(LastPage(page)) }
    }

    /// - Parameter failure: nil when the node starts.
    package static func record(_ failure: Failure?) {
        guard ServiceManager.isPresent else { return }
        guard let failure, let json = try? JSONEncoder().encode(failure) else {
            return _ = try? AtomicFile.remove(reasonFile)
        }
        try? AtomicFile.write(Array(json), to: reasonFile, permissions: 0o600, replacing: true)
    }

    /// - Returns: the exit status; nil if this process is not that service.
    package static func run() async -> Int32? {
        guard ProcessArguments.all().dropFirst().map({ String(decoding: $0, as: UTF8.self) }) == [option] else {
            return nil
        }
        let directory = DataDirectory(path: ConfigurationPaths.machineDataDirectory)
        guard let json = try? AtomicFile.read(reasonFile, sizeMax: 1 << 20),
            let failure = try? JSONDecoder().decode(Failure.self, from: Data(json)), failure.kind != .locked,
            let last = try? lastPage(in: directory).read(), last.isEnabled
        else { return 0 }
        let hint = [failure.hint, "then run `sudo systemctl start quloud`"].compactMap(\.self).joined(separator: "; ")
        let reason = Failure(.failed, "the node cannot run: \(failure.message)", hint: hint)
        let page = await PageHost(
            last.page, in: directory, access: directory.pageAccess(), hasSocket: false, logger: .silent)
        // The reason may quote the configuration.
        guard (try? page.serve(Stage(reason: reason), isClosed: true, as: { "" })) != nil else { return 0 }
        while (try? await Task.sleep(for: .seconds(86_400))) != nil {}
        await page.stop()
        return 0
    }
}

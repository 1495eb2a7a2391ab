import Glibc
import QuloudControl
import QuloudCore
import QuloudServices
import QuloudSystem

/// How commands and a process in setup mode find each other: by a socket beside the configuration that is to be.
package struct SetupContact: Sendable {
    private let file: String

    package init(file: String) { self.file = file }

    var socket: String { file + ".sock" }
    var folder: String { file.lastIndex(of: "/").flatMap { $0 == file.startIndex ? nil : String(file[..<$0]) } ?? "/" }

    package var isServed: Bool { FileAccess.exists(socket) && RunningNode(socket: socket).isThere }

    package func invitation() async throws -> PageInvitation {
        try await RunningNode(socket: socket).perform(OpenPageRequest()) { _ in }
    }

    /// Whether a command is at work that may be setting the node up.
    var isVisited: Bool {
        guard let opened = try? FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY) else { return false }
        defer { withExtendedLifetime(opened) {} }
        return flock(opened.number, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK
    }

    /// Runs a command. Setup mode does not start the node meanwhile, and ends if the command has made one.
    package func visiting(_ command: () async throws -> Void) async throws {
        guard isServed, let opened = try? FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY) else {
            return try await command()
        }
        // Setup mode holds it only for an instant.
        flock(opened.number, LOCK_SH)
        let hadFile = FileAccess.exists(file)
        var failure: (any Error)?
        do { try await command() } catch { failure = error }
        let hasMadeNode = !hadFile && FileAccess.exists(file)
        if hasMadeNode { _ = try? await RunningNode(socket: socket).perform(ReloadRequest()) { _ in } }
        try? opened.close()
        if hasMadeNode { await awaitEnd() }
        if let failure { throw failure }
    }

    /// `systemctl start` does nothing while the service still counts as running.
    private func awaitEnd() async {
        for _ in 0..<200 where FileAccess.exists(socket) { try? await Task.sleep(for: .milliseconds(50)) }
        try? await Task.sleep(for: .milliseconds(500))
    }
}

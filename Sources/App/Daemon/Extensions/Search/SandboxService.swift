import Glibc
import QuloudSystem
import QuloudWorker

/// This program as `quloud-sandbox@.service`, with the node's connection on standard input.
package enum SandboxService {
    /// - Returns: the exit status; nil if this process is not that service.
    package static func run() async -> Int32? {
        guard ProcessArguments.all().dropFirst().first == Array("--sandbox-service".utf8) else { return nil }
        do {
            try await SandboxSocket.serve(PacketSocket(FileDescriptor(STDIN_FILENO)))
            return 0
        } catch {
            print("cannot serve the node: \(error)")
            return 1
        }
    }
}

import Glibc
import QuloudS3
import QuloudSystem

/// This program as the keeper of one rclone. systemd starts it, not a person.
package enum RcloneService {
    /// `--rclone-service FOLDER` serves the connection on standard input, in a unit that has its own user and root folder.
    /// - Returns: the exit status; nil if this process is no keeper.
    package static func run() async -> Int32? {
        let words = ProcessArguments.all().dropFirst().map { String(decoding: $0, as: UTF8.self) }
        guard words.count == 2, words[0] == "--rclone-service" else { return nil }
        await RcloneKeeper.serve(PacketSocket(FileDescriptor(STDIN_FILENO)), in: words[1])
        return 0
    }
}

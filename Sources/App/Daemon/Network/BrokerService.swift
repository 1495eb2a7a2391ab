import Glibc
import QuloudNATS
import QuloudSystem

/// This program as the keeper of a node's broker. systemd or the image's entry point starts it, not a person.
package enum BrokerService {
    private static let option = "--broker-service"

    /// `--broker-service FOLDER` serves the connection on standard input, in a unit that has its own user and root
    /// folder. With a group id as well, root listens for that group's connections.
    /// - Returns: the exit status; nil if this process is no keeper.
    package static func run() async -> Int32? {
        let words = ProcessArguments.all().dropFirst().map { String(decoding: $0, as: UTF8.self) }
        guard words.first == option, words.count >= 2 else { return nil }
        guard let group = words.dropFirst(2).first.flatMap({ gid_t($0) }) else {
            let keeper = BrokerKeeper(stateDirectory: words[1], means: [.user, .service])
            await keeper.serve(PacketSocket(FileDescriptor(STDIN_FILENO)))
            return 0
        }
        do {
            await BrokerKeeper(stateDirectory: words[1]).serve(listener: try listen(for: group))
        } catch {
            print("cannot listen at \(BrokerKeeper.socketPath): \(error)")
        }
        return 1
    }

    /// The socket appears only when it is ready.
    private static func listen(for group: gid_t) throws(Errno) -> PacketSocket {
        let fresh = BrokerKeeper.socketPath + ".new"
        umask(0o077)
        unlink(fresh)
        let listener = try PacketSocket.listen(at: fresh)
        guard chown(fresh, 0, group) == 0, chmod(fresh, 0o660) == 0, rename(fresh, BrokerKeeper.socketPath) == 0 else {
            throw Errno(errno, "hand over")
        }
        return listener
    }
}

import Glibc
import QuloudCore
import QuloudSystem

/// Runs one rclone on a node's behalf, as another user, for as long as the node keeps the connection.
///
/// The request has the program's path, the store's place and the environment as words, and the program, its output and
/// the settings as files. The reply is "ok", or why rclone did not start.
package enum RcloneKeeper {
    package static let socketPath = "/run/quloud-rclone/socket"
    private static let success = "ok"

    /// - Parameter folder: where rclone gets its own.
    package static func serve(_ connection: PacketSocket, in folder: String) async {
        let thread = BlockingPool(label: "quloud.rclone.keeper", width: 1)
        do {
            // The request is released here, so the node sees the end of the output when rclone ends.
            let sandbox = try await start(thread.run { try connection.receive() }, in: folder)
            defer { sandbox.end() }
            try connection.send([success])
            _ = await thread.run { try? connection.receive() }
        } catch {
            try? connection.send([(error as? Failure)?.message ?? "\(error)"])
        }
    }

    private static func start(_ request: PacketSocket.Packet, in folder: String) async throws -> RcloneSandbox {
        guard request.files.count == 3, request.words.count >= 2, let address = RemoteAddress(request.words[1]) else {
            throw Failure(.failed, "rclone's service does not understand the node; restart the node")
        }
        let copy = try request.files[2].content(countMax: 1 << 20)
        let launch = RcloneLaunch(
            path: request.words[0], program: request.files[0], address: address,
            settings: try RemoteSettings(address.remote, copy: copy, from: "the request"),
            environment: Array(request.words.dropFirst(2)), output: request.files[1])
        return try await RcloneSandbox(launch, in: folder)
    }

    /// Whether a keeper was set up for this process's group. It need not be running.
    static func isInstalled(at socket: String) -> Bool {
        var status = stat()
        return stat(socket, &status) == 0 && status.st_gid == getegid()
    }

    /// Blocks. Returns the connection, whose end is rclone's.
    static func ask(at socket: String, for launch: RcloneLaunch) throws(Failure) -> PacketSocket {
        let (connection, reply): (PacketSocket, [String])
        do throws(Errno) {
            connection = try .connect(to: socket, patience: MediumDeadline.unresponsive)
            let files = [launch.program, launch.output, try .inMemory(launch.settings.bytes)]
            try connection.send([launch.path, launch.address.description] + launch.environment, files: files)
            reply = try connection.receive().words
        } catch {
            throw Failure(
                .failed,
                "rclone's service does not answer at \(socket): \(error); run `systemctl restart quloud-rclone.socket`")
        }
        guard reply == [success] else { throw Failure(.failed, reply.joined().plain(sizeMax: 300)) }
        return connection
    }
}

import Glibc
import QuloudSystem

/// Runs a node's nats-server on its behalf, as another user. It is given a configuration and certificates, and deletes
/// them and ends the server when the node goes away.
package struct BrokerKeeper: Sendable {
    package static let socketPath = "/run/quloud-broker/socket"
    private static let fileMax = 64 << 20

    /// Has a folder for each broker.
    private let stateDirectory: String
    /// What the way it was started adds to the sandbox.
    private let means: Set<ServerConfinement.Means>

    package init(stateDirectory: String, means: Set<ServerConfinement.Means> = []) {
        (self.stateDirectory, self.means) = (stateDirectory, means)
    }

    /// Serves every connection, until `listener` is hung up.
    package func serve(listener: PacketSocket) async {
        let thread = BlockingPool(label: "quloud.keeper", width: 1)
        await withDiscardingTaskGroup { group in
            while let connection = await thread.run({ try? listener.accept() }) {
                group.addTask { await serve(connection) }
            }
        }
    }

    /// Serves one node, until it hangs up.
    package func serve(_ connection: PacketSocket) async {
        let thread = BlockingPool(label: "quloud.keeper.node", width: 1)
        var place: LocalPlace?
        await withDiscardingTaskGroup { servers in
            while let packet = await thread.run({ try? connection.receive() }) {
                do throws(BrokerError) {
                    let answer = try await answer(packet, in: &place)
                    try? connection.send(KeeperReply.words(of: answer.value))
                    if let (server, channel) = answer.started {
                        servers.addTask { await Self.relay(server, over: channel) }
                    }
                } catch {
                    try? connection.send(KeeperReply.words(of: error))
                }
            }
            servers.cancelAll()
        }
        await place?.close()
    }

    private func answer(
        _ packet: PacketSocket.Packet, in place: inout LocalPlace?
    ) async throws(BrokerError) -> (value: String, started: (any ServerProcess, PacketSocket)?) {
        let malformed = BrokerError(.noKeeper, "the broker's service does not understand the node; restart both")
        let request = packet.words.first.flatMap { KeeperRequest(rawValue: $0) }
        let argument = packet.words.dropFirst().first ?? ""
        if request == .open {
            guard argument.utf8.count == 16, argument.allSatisfy(\.isHexDigit) else { throw malformed }
            let opened = LocalPlace(path: "\(stateDirectory)/\(argument)")
            let confinement = try await opened.open()
            place = opened
            return (ServerConfinement(confinement.means.union(means)).text, nil)
        }
        guard let place, let request else { throw malformed }
        switch request {
        case .open: break
        case .put:
            guard let file = ServerFile(rawValue: argument),
                let content = try? packet.files.first?.content(countMax: Self.fileMax)
            else { throw malformed }
            try await place.put(file, content)
        case .start:
            guard packet.files.count == 3, packet.words.count >= 3 else { throw malformed }
            let launch = ServerLaunch(
                path: argument, program: packet.files[0], environment: Array(packet.words.dropFirst(3)),
                output: packet.files[1], bindsLowPorts: packet.words[2] == "true")
            let server = try await place.start(launch)
            return (String(server.id), (server, PacketSocket(packet.files[2])))
        case .hasStore: return (String(await place.hasStore()), nil)
        case .removeStore: try await place.removeStore()
        case .close: await place.close()
        }
        return ("", nil)
    }

    private static func relay(_ server: any ServerProcess, over channel: PacketSocket) async {
        async let signals: Void = BlockingPool(label: "quloud.keeper.signals", width: 1).run {
            while let number = (try? channel.receive())?.words.first.flatMap({ Int32($0) }) { server.signal(number) }
            server.signal(SIGKILL)
        }
        let exit = await withTaskCancellationHandler {
            await server.wait()
        } onCancel: {
            server.signal(SIGKILL)
        }
        try? channel.send(KeeperReply.words(of: exit))
        channel.hangUp()
        await signals
    }
}

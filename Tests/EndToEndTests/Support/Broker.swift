import Foundation
import QuloudServices
import QuloudTestKit

/// The node that runs a fleet's broker, and the way in which other nodes get in.
struct Broker: Sendable {
    enum Login: CaseIterable, Sendable {
        /// As the manual describes: a login for each member, and direct links.
        case invitation
        /// One user for all. Such nodes have no links, so the broker relays everything.
        case password
    }

    /// Of the broker's user `test`.
    static let password = "not a secret of anybody"
    static let everywhere = [
        "QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "1 MiB",
        "QULOUD_LINKS_LAN_DISCOVERY": "false",
    ]

    let hub: Node
    let login: Login
    let url: String
    /// What every other node needs.
    let settings: [String: String]

    static func start(_ login: Login, in folder: TestFolder, _ hubSettings: [String: String]) async throws -> Broker {
        var (own, others) = (everywhere, everywhere)
        switch login {
        case .invitation: own["QULOUD_BROKER_PUBLIC_HOST"] = "127.0.0.1"
        case .password:
            let file = folder.path + "/password"
            try folder.write("password", password + "\n")
            own.merge(["QULOUD_BROKER_USER": "test", "QULOUD_BROKER_PASSWORD_FILE": file]) { $1 }
            others.merge(["QULOUD_FABRIC_USER": "test", "QULOUD_FABRIC_PASSWORD_FILE": file]) { $1 }
        }
        let hub = Node("hub", in: folder, own.merging(hubSettings) { $1 })
        try await hub.make("--no-owner", "--no-holder")
        try await hub.start()
        let port = try String(contentsOfFile: hub.data + "/broker/broker.port", encoding: .utf8)
        let url = "nats://127.0.0.1:" + port.trimmingCharacters(in: .whitespacesAndNewlines)
        return Broker(hub: hub, login: login, url: url, settings: others)
    }

    /// Makes the keys of a new member. Returns the recovery words, if it is an owner.
    @discardableResult
    func admit(_ node: Node, _ options: String...) async throws -> [String] {
        switch login {
        case .invitation: try await node.make(with: ["join"] + (try await invite(node.name)) + options)
        case .password: try await node.make(with: ["init", "--broker", url] + options)
        }
    }

    /// The command with which a new machine takes the place of a lost one.
    func recovery(of lost: Node) async throws -> [String] {
        switch login {
        case .invitation: ["join"] + (try await invite(lost.name, "--replace")) + ["--recover"]
        case .password: ["recover", "--broker", url]
        }
    }

    /// The address and the code.
    private func invite(_ name: String, _ options: String...) async throws -> [String] {
        let invitation = try await hub.run(["invite", name, "--ticket", "--json"] + options).object(InviteReport.self)
        return [invitation.address, invitation.code]
    }
}

import QuloudCore
import QuloudServices

extension LinksStatus {
    var table: String {
        var table = Table([("member", .left), ("path", .left), ("details", .left)])
        for peer in peers { table.add([peer.title, peer.pathText, peer.details]) }
        return table.text
    }
}

extension LinksStatus.Peer {
    var title: String { nodeText(node, name) }

    fileprivate var details: String {
        guard let address else { return obstacle?.text ?? "" }
        return isPunched == true ? "\(address), through two closed routers" : address
    }

    package var pathText: String { path.text(isLocal: isLocal) }
}

extension LinksStatus.Path {
    func text(isLocal: Bool?) -> String {
        switch self {
        case .direct: isLocal == true ? "direct (LAN)" : "direct (internet)"
        case .relayed: "relayed"
        }
    }
}

extension PeerPath.Obstacle {
    fileprivate var text: String {
        switch self {
        case .untried: "no link needed yet"
        case .unanswered: "offline, an older version, or links turned off"
        case .unreachable: "neither side can connect; see `quloud doctor`"
        }
    }
}

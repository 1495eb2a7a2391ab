import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudLinks
import QuloudServices

/// The first step of `quloud recover --from`: links to the friends' nodes, once their operators have admitted this one.
struct Rescue: Sendable {
    let addresses: [HostAndPort]
    let patience: Duration
    let emit: Emit

    private static let pause: Duration = .seconds(2)

    /// Returns when all nodes are linked, or some and the time is over.
    func connect(_ links: PeerLinks, as node: NodeID) async throws {
        let time = SystemTime()
        let end = time.uptime + patience
        tell("ask the administrator of \(names(addresses)) to run `quloud friends admit \(node)`; waiting")
        var (waiting, failures) = (addresses, [String: LinkError]())
        var told: [LinkAddress: NodeID] = [:]
        while true {
            for address in waiting {
                do throws(LinkError) {
                    let peer = try await links.connect(toRescuer: .name(address.host, port: address.port))
                    tell("connected to \(address) (node \(peer.short))")
                    waiting.removeAll { $0 == address }
                    for other in links.addresses(toldBy: peer) { told[other] = peer }
                } catch {
                    let before = failures.updateValue(error, forKey: address.description)
                    if error.kind != .closed, before?.kind != error.kind, !Task.isCancelled {
                        tell("cannot reach \(address): \(error); trying again", isWarning: true)
                    }
                }
            }
            // A node that answers there is waited for, or one holder could keep the others out of a recovery.
            for address in waiting where failures[address.description]?.kind != .closed {
                guard let peer = told[Self.linkAddress(address)] else { continue }
                tell("continuing without \(address), which node \(peer.short) lists as another address of its own")
                waiting.removeAll { $0 == address }
            }
            guard !waiting.isEmpty else { return }
            guard time.uptime < end else { break }
            try await time.sleep(for: Self.pause)
        }
        guard waiting.count == addresses.count else {
            return tell("continuing without \(names(waiting))", isWarning: true)
        }
        let isReached = failures.values.contains { $0.kind == .closed }
        throw Failure(
            .fabricUnreachable,
            isReached ? "\(names(waiting)) did not admit this machine" : "cannot reach \(names(waiting))",
            hint: isReached
                ? "have `quloud friends admit \(node)` run there, then run this command again"
                : "check that the holder is running and that its link port is open; `quloud doctor` there tells")
    }

    private static func linkAddress(_ address: HostAndPort) -> LinkAddress {
        guard let ip = IPAddress(literal: address.host) else { return .name(address.host, port: address.port) }
        return .endpoint(Endpoint(ip, port: address.port))
    }

    private func names(_ addresses: [HostAndPort]) -> String { addresses.map(\.description).joined(separator: " and ") }

    private func tell(_ text: String, isWarning: Bool = false) {
        emit(.note(NoteReport(isWarning: isWarning, isNews: true, text: text)))
    }
}

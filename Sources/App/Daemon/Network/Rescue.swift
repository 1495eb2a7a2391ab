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

    /// Returns when all are linked, or some and the time is over.
    func connect(_ links: PeerLinks, as node: NodeID) async throws {
        let time = SystemTime()
        let end = time.uptime + patience
        tell("ask the administrator of \(names(addresses)) to run `quloud friends admit \(node)`; waiting")
        var (waiting, failures) = (addresses, [String: LinkError]())
        while true {
            for address in waiting {
                do throws(LinkError) {
                    let peer = try await links.connect(toRescuer: .name(address.host, port: address.port))
                    tell("connected to \(address) (node \(peer.short))")
                    waiting.removeAll { $0 == address }
                } catch {
                    let before = failures.updateValue(error, forKey: address.description)
                    if error.kind != .closed, before?.kind != error.kind, !Task.isCancelled {
                        tell("cannot reach \(address): \(error); trying again", isWarning: true)
                    }
                }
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

    private func names(_ addresses: [HostAndPort]) -> String { addresses.map(\.description).joined(separator: " and ") }

    private func tell(_ text: String, isWarning: Bool = false) {
        emit(.note(NoteReport(isWarning: isWarning, isNews: true, text: text)))
    }
}

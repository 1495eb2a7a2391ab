import QuloudCore
import QuloudCrypto
import QuloudLinks
import QuloudServices
import Synchronization

/// A successor's side of a takeover: it shows its notice on links and to guests until all members have followed.
final class TakeoverDesk: Sendable {
    private let file: StateFile<TakeoverRecord>
    private let record: Mutex<TakeoverRecord>
    private let formerKey: Bytes32
    private let identity: Ed25519.KeyPair

    /// nil unless this node has taken over.
    init?(_ directory: DataDirectory, as identity: Ed25519.KeyPair) throws {
        guard let saved = try directory.takeover.read() else { return nil }
        guard let key = Bytes32(hex: saved.formerKey) else { throw directory.takeover.damaged }
        (file, formerKey, self.identity) = (directory.takeover, key, identity)
        record = Mutex(saved)
    }

    func awaited(among members: [Member]) -> [Member] {
        let awaited = Set(record.withLock(\.awaited))
        return members.filter { awaited.contains($0.node.description) }
    }

    /// The member has shown a roster of the new network.
    func arrived(_ member: NodeID, at hub: HubService) async throws {
        let isNew = try record.withLock { record in
            guard record.awaited.contains(member.description) else { return false }
            record.awaited.removeAll { $0 == member.description }
            try file.write(record)
            return true
        }
        // Closes the broker to guests.
        if isNew, awaited(among: await hub.members).isEmpty { try await hub.reload() }
    }

    /// nil for a guest's message about anything else.
    func answer(_ message: [UInt8], at hub: HubService) async -> [UInt8]? {
        message == TakeoverNotice.request(for: formerKey) ? await notice(of: hub) : nil
    }

    /// Returns once nobody is awaited.
    func announce(_ hub: HubService, over links: PeerLinks) async {
        while !Task.isCancelled, !awaited(among: await hub.members).isEmpty {
            links.post(notice: await notice(of: hub))
            await links.survey()
            try? await Task.sleep(for: .seconds(60))
        }
        links.post(notice: nil)
    }

    private func notice(of hub: HubService) async -> [UInt8] {
        TakeoverNotice(
            formerKey: formerKey, formerNumber: record.withLock(\.formerNumber), fabricKey: hub.host.signing.publicKey,
            authority: hub.host.channel.authority, addresses: await hub.addresses
        ).signed(by: identity)
    }
}

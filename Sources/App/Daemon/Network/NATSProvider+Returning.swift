import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudMembership
import QuloudNATS
import QuloudRuntime

/// How a member finds its way back to a broker whose host was lost and recovered.
extension NATSProvider {
    /// Goes to the door of a broker that this node could not use: with the last roster if its login was refused, and
    /// with the escrow if the broker shows another authority.
    func returns(after failure: FabricError) async -> Readmission {
        guard case .nkeySeedFile = settings.credentials, !isOwn, let known = try? directory.state.roster.read() else {
            return .refused
        }
        guard failure.kind == .denied else {
            // The broker that comes back may be a recovered one.
            if failure.kind == .unreachable { door.note(nil) }
            // In a cluster, a member passes a host with another authority by, and finds nobody at a co-host's server.
            if [.unreachable, .nobody].contains(failure.kind) { await offerEscrow() }
            return .unanswered
        }
        if let last = door.standing() { return last }
        let outcome = await knock(showing: known.bytes)
        door.note(outcome == .admitted ? nil : outcome)
        return outcome
    }

    private func knock(showing roster: [UInt8]) async -> Readmission {
        do throws(FabricError) {
            if !roster.isEmpty { _ = try await BrokerDoor.visit(settings).ask(roster) }
        } catch {
            // The door of a recovered host is open, though it may not be attended yet.
            guard error.kind == .denied else { return .unanswered }
        }
        do throws(FabricError) {
            try await BrokerDoor.tryLogin(settings, attempts: 8)
            return .admitted
        } catch {
            return error.kind == .denied ? .refused : .unanswered
        }
    }

    /// The broker is not authenticated, which does no harm: only the host's recovery words open the escrow.
    private func offerEscrow() async {
        guard let escrow = try? directory.state.escrow.read(), let file = settings.tls?.authorityFile,
            let pinned = try? BoundedFile.read(file, sizeMax: 4 << 20)
        else { return }
        // Side by side, because some addresses may be silent.
        await withTaskGroup(of: (url: String, authority: [UInt8]?).self) { group in
            for url in brokerURLs { group.addTask { (url, try? await BrokerDoor.authority(at: url)) } }
            for await (url, authority) in group {
                guard !Task.isCancelled, let shown = authority,
                    Certificates.fingerprint(pem: shown) != Certificates.fingerprint(pem: pinned)
                else { continue }
                _ = try? await Self.visiting(url, trusting: shown, in: directory) {
                    try await BrokerDoor.visit($0).ask(escrow)
                }
            }
        }
    }

    /// Whether the broker at an address is one that a node runs for the members it invited.
    static func isByInvitation(_ url: String, directory: DataDirectory) async -> Bool {
        guard let shown = try? await BrokerDoor.authority(at: url) else { return false }
        return (try? await visiting(url, trusting: shown, in: directory) { try await BrokerDoor.visit($0) }) != nil
    }

    /// Gives `body` a guest's settings for a broker. The library reads the authority from a file, which lasts as long.
    static func visiting<Value>(
        _ url: String, trusting authority: [UInt8], in directory: DataDirectory,
        _ body: (NATSSettings) async throws -> Value
    ) async throws -> Value {
        let scratch = directory.authority + ".shown\(UInt32.random(in: 0...UInt32.max))"
        defer { unlink(scratch) }
        try AtomicFile.write(authority, to: Array(scratch.utf8))
        return try await body(
            NATSSettings(urls: [url], tls: .init(authorityFile: scratch, serverName: FabricKeys.brokerName)))
    }
}

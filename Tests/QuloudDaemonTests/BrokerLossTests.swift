import Glibc
import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Synchronization
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

/// Backups through a broker that fails, on every server version at hand.
@Suite(.serialized) struct BrokerLossTests {
    /// The broker dies in the middle of a backup, without warning, and what it kept is gone with it.
    @Test(.longForm, .timeLimit(.minutes(10)), arguments: NATSServers.all)
    func aBrokerThatIsKilledAndWipedInTheMiddleCostsTimeOnly(_ server: String) async throws {
        try await Fleet.with(holders: 4, server: server) { fleet, owner, _ in
            let source = fleet.folder + "/source"
            try FleetTests.makeSource(source)
            try AtomicFile.write(
                SeededEntropy(seed: 3).bytes(24 << 20), to: Array("\(source)/large".utf8), permissions: 0o644)
            let killed = Atomic(false)
            let broker = try #require(fleet.brokerProcess)
            let store = fleet.hub.node.dataDirectory + "/broker/server/store"
            try #require(access(store, F_OK) == 0)
            let backup = try await fleet.perform(BackupRequest(paths: [RawText(source)]), owner) { event in
                guard case .progress(let progress) = event, progress.replicasConfirmed > 0,
                    killed.compareExchange(expected: false, desired: true, ordering: .relaxed).exchanged
                else { return }
                // Stopped first: nothing is to be removed under the next broker.
                kill(broker, SIGSTOP)
                removeTree(Array(store.utf8))
                kill(broker, SIGKILL)
            }
            let wasKilled = killed.load(ordering: .relaxed)
            #expect(wasKilled)
            // A holder that was too slow for the backup is made up for by what the daemon does next.
            if !backup.isProtected {
                let heal = try await fleet.perform(HealRequest(), owner)
                #expect(heal.stillBelow == 0 && heal.unrecoverable.isEmpty, "\(backup), \(heal)")
            }
            #expect(fleet.brokerProcess != broker)

            let audit = try await fleet.perform(AuditRequest(), owner)
            #expect(audit.lost.isEmpty && audit.valid == audit.challenged)
            let target = fleet.folder + "/restored"
            _ = try await fleet.perform(
                RestoreRequest(snapshot: "latest", paths: [], target: RawText(target), overwrite: false),
                owner)
            #expect(try FleetTests.digest(source) == FleetTests.digest(target + source))
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10)), arguments: NATSServers.all)
    func twoOwnersShareTheFabricAndDoNotMeet(_ server: String) async throws {
        try await Fleet.with(holders: 3, server: server) { fleet, first, _ in
            let second = fleet.node("second") { $0.holder.enabled = false }
            _ = try await fleet.initialise(second)
            let source = fleet.folder + "/source"
            try FleetTests.makeSource(source)
            // The same content, at the same time, under two keys.
            try await withThrowingTaskGroup(of: Void.self) { group in
                for owner in [first, second] {
                    group.addTask {
                        let backup = try await fleet.perform(
                            BackupRequest(paths: [RawText(source)]), owner)
                        #expect(backup.isProtected && backup.knownChunks == 0)
                    }
                }
                try await group.waitForAll()
            }
            for owner in [first, second] {
                let audit = try await fleet.perform(AuditRequest(), owner)
                #expect(audit.lost.isEmpty && audit.valid == audit.challenged)
            }
        }
    }
}

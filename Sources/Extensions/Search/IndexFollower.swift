import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices

/// Updates the existing indexes of this node's own vaults after backups. It creates none, because an index has the text
/// in the clear. Readers' indexes are left alone: each update would be a key disclosure.
struct IndexFollower {
    let node: NodeServices
    let owner: OwnerService
    let indexes: any TextIndexes
    /// The fingerprints that need no more work, by vault. Opening an index to find out would wake the disk.
    var followed: [String: String] = [:]
    /// The uptimes at which failed vaults are tried again.
    var retries: [String: Duration] = [:]

    private static let interval = Duration.seconds(20)
    static let retryDelay = Duration.seconds(1800)

    mutating func run() async {
        let time = owner.context.time
        var eraser = IndexEraser(owner: owner, indexes: indexes)
        while (try? await time.sleep(for: Self.interval)) != nil {
            // The owner role reports a catalog that cannot be read.
            guard await !owner.background.isHeld(), let ring = try? await owner.context.vaults.all() else { continue }
            for vault in Set(ring.epochs.map(\.name)).sorted() {
                await eraser.eraseIfDue(vault)
                guard retries[vault] ?? .zero <= time.uptime else { continue }
                do {
                    if try await follow(vault) { eraser.noteUpdate(of: vault) }
                } catch {
                    guard !Task.isCancelled else { return }
                    eraser.noteUpdate(of: vault)
                    retries[vault] = time.uptime + Self.retryDelay
                    owner.logger.tellFailure(
                        of: "indexing", error, saying: "could not update the index of vault \(vault)")
                }
            }
        }
    }

    /// True if the index has caught up with a new backup.
    private mutating func follow(_ vault: String) async throws -> Bool {
        guard let name = try await indexes.ownName(of: vault),
            let files = try await BrowsedVault(own: vault, of: owner.context, in: owner.browser)?.newest,
            followed[vault] != files.fingerprint
        else { return false }
        let indexed = try await indexes.open(name).closing { try await $0.setting(.snapshots) }
        if indexed != files.fingerprint {
            guard try await updateUnlessPaused(vault) else { return false }
        }
        followed[vault] = files.fingerprint
        return true
    }

    /// False if background work was paused meanwhile.
    private func updateUnlessPaused(_ vault: String) async throws -> Bool {
        try await withThrowingTaskGroup(of: Bool.self) { [node, owner] group in
            group.addTask {
                _ = try await node.perform(UpdateIndexRequest(vault, isAutomatic: true)) { _ in }
                return true
            }
            group.addTask {
                while await !owner.background.isHeld() { try await owner.context.time.sleep(for: .seconds(5)) }
                return false
            }
            defer { group.cancelAll() }
            return try await group.next() == true
        }
    }
}

extension TextIndexes {
    func ownName(of vault: String) async throws -> IndexName? {
        try await names(of: vault).first { $0.owner == nil }
    }
}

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
    /// The uptimes at which old words are erased, where an update has put that off.
    var erasures: [String: Duration] = [:]

    private static let interval = Duration.seconds(20)
    private static let retryDelay = Duration.seconds(1800)

    mutating func run() async {
        let time = owner.context.time
        while (try? await time.sleep(for: Self.interval)) != nil {
            // The owner role reports a catalog that cannot be read.
            guard await !owner.background.isHeld(), let ring = try? await owner.context.vaults.all() else { continue }
            for vault in Set(ring.epochs.map(\.name)).sorted() where retries[vault] ?? .zero <= time.uptime {
                do {
                    try await follow(vault)
                    try await eraseIfDue(vault)
                } catch {
                    guard !Task.isCancelled else { return }
                    retries[vault] = time.uptime + Self.retryDelay
                    owner.logger.tellFailure(
                        of: "indexing", error, saying: "could not update the index of vault \(vault)")
                }
            }
        }
    }

    private mutating func follow(_ vault: String) async throws {
        guard let name = try await indexName(of: vault),
            let files = try await BrowsedVault(own: vault, of: owner.context, in: owner.browser)?.newest,
            followed[vault] != files.fingerprint
        else { return }
        let indexed = try await indexes.open(name).closing { try await $0.setting(.snapshots) }
        if indexed != files.fingerprint {
            guard try await updateUnlessPaused(vault) else { return }
        }
        let time = owner.context.time
        let delay = try await indexes.open(name).closing { try await Indexer($0).erasureDelay(at: time.now) }
        erasures[vault] = delay.map { time.uptime + $0 }
        followed[vault] = files.fingerprint
    }

    private mutating func eraseIfDue(_ vault: String) async throws {
        let time = owner.context.time
        guard let due = erasures[vault], due <= time.uptime, await !owner.background.isHeld() else { return }
        if let name = try await indexName(of: vault) {
            try await indexes.exclusively(willWait: {}) { [indexes] in
                try await indexes.open(name).closing {
                    try await Indexer($0).eraseOldWords(at: time.now, atMostEvery: .zero)
                }
            }
        }
        erasures[vault] = nil
    }

    private func indexName(of vault: String) async throws -> IndexName? {
        try await indexes.names(of: vault).first { $0.owner == nil }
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

import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudSystem

/// Clears a data directory for a recovery, and puts back what was there if that fails.
struct RecoveryStart: Sendable {
    private enum Kind: Sendable {
        case empty
        /// An earlier recovery still awaits sources. This one adds to its catalog, because what that has heard from,
        /// such as the other disk of a rotation, may be out of reach by now.
        case continued
        /// The same owner is here, with an old catalog.
        case repeated(OwnerAside, FormerCatalog?)
        /// The owner that is here may be the same one, under an earlier phrase.
        case succeeding(OwnerAside, FormerCatalog)
    }

    private let directory: DataDirectory
    private let file: String
    private let kind: Kind

    /// Puts the key in place. The caller has the directory's lock.
    /// - Parameter file: the configuration file.
    /// - Parameter mayContinue: false if the catalog must be made anew.
    init(in directory: DataDirectory, file: String, root: SecretBytes, mayContinue: Bool) async throws {
        (self.directory, self.file) = (directory, file)
        if directory.isRecovering {
            let interrupted = try OwnerAside(interruptedIn: directory)
            try interrupted?.moveAway()
            try Self.undo(in: directory, puttingBack: interrupted)
        }
        kind = try await Self.kind(in: directory, file: file, root: root, mayContinue: mayContinue)
        guard !isContinued else { return }
        // Whatever happens from here on can be repeated: until the mark is gone, nobody takes what is here for an owner.
        try AtomicFile.write(aside?.name ?? [], to: Array(directory.recoveryMark.utf8), permissions: 0o600)
        try aside?.moveAway()
        try SecretFile.owner.write(root, to: directory.ownerKey)
    }

    private static func kind(in directory: DataDirectory, file: String, root: SecretBytes, mayContinue: Bool)
        async throws -> Kind
    {
        guard directory.hasOwner || directory.hasCatalog else { return .empty }
        guard directory.hasOwner else {
            throw Failure(
                .failed, "\(directory.path) contains a catalog, but not its owner key",
                hint: "run `quloud fix`, or recover with a new --config and --data-dir")
        }
        let isSamePhrase = try OwnerKeyFile(path: directory.ownerKey).headKey() == OwnerKeys(root: root).headKey
        let former = await FormerCatalog(in: directory)
        let aside = OwnerAside(directory, at: SystemTime().now)
        guard isSamePhrase else {
            guard let former, !former.ancestors.isEmpty else { throw otherOwner(in: directory, file) }
            return .succeeding(aside, former)
        }
        if mayContinue, former?.isUnfinished == true { return .continued }
        return .repeated(aside, former)
    }

    var isEmpty: Bool { if case .empty = kind { true } else { false } }
    var isContinued: Bool { if case .continued = kind { true } else { false } }

    /// False where the same owner was here before, with its files and its configuration.
    var isNewMachine: Bool { if case .repeated = kind { false } else { true } }

    /// The sources that stay given up. What the owner decided under a replaced phrase does not count.
    var givenUp: Set<NodeID> { former?.givenUp ?? [] }

    /// The catalog that the same owner had here, if it could be read.
    var former: FormerCatalog? { if case .repeated(_, let former) = kind { former } else { nil } }

    /// The same, also if it was under an earlier phrase.
    var replaced: FormerCatalog? { if case .succeeding(_, let replaced) = kind { replaced } else { former } }

    /// The owner that was here.
    var aside: OwnerAside? {
        switch kind {
        case .empty, .continued: nil
        case .repeated(let aside, _), .succeeding(let aside, _): aside
        }
    }

    /// Another phrase may take the place of the one that was here only if its history goes on from that one's.
    func requireSuccession(by history: Set<HeadMark>, to newest: HeadMark?) throws(Failure) {
        guard case .succeeding(_, let replaced) = kind else { return }
        let ancestors = replaced.ancestors
        let isLater = newest.map { !ancestors.contains($0) } ?? false
        guard isLater, !history.isDisjoint(with: ancestors) else { throw Self.otherOwner(in: directory, file) }
    }

    func complete() throws {
        _ = try AtomicFile.remove(Array(directory.recoveryMark.utf8))
        try aside?.complete()
    }

    func undo() throws {
        if !isContinued { try Self.undo(in: directory, puttingBack: aside) }
    }

    private static func undo(in directory: DataDirectory, puttingBack aside: OwnerAside?) throws {
        for path in [directory.ownerKey] + ["", "-wal", "-shm"].map({ directory.catalog + $0 }) { unlink(path) }
        try aside?.putBack()
        _ = try AtomicFile.remove(Array(directory.recoveryMark.utf8))
    }

    private static func otherOwner(in directory: DataDirectory, _ file: String) -> Failure {
        Failure(
            .failed, "\(directory.path) already contains an owner with a different recovery phrase",
            hint: "if this is an old copy of the same node, from before you replaced the phrase, start it once with "
                + "its disks and members connected, stop it, and run the command again. "
                + "To recover in its place, as after setting up a new machine by mistake, rename \(directory.path) and "
                + "\(file), and run the command again; keep both, because this phrase does not open that owner's "
                + "backups. To run a second node beside it, recover with a new --config and --data-dir")
    }
}

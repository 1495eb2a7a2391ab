import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudMembership
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// A recovery from start to end: all of it, or the directory is as it was.
extension NodeSetup {
    /// What the directory lacks besides the owner. A recovery makes it, and removes it again if it fails.
    private struct Lacking {
        let nodeKey: Bool
        let fabricKey: Bool
        /// The list of members was lost with the machine that ran their broker. They bring it back.
        let members: Bool

        init(_ configuration: Configuration) {
            let directory = configuration.directory
            nodeKey = !directory.hasNode
            fabricKey = access(directory.fabricKey, F_OK) != 0
            members = configuration.runsSharedBroker && !directory.state.members.exists
        }
    }

    func recover(
        words: [String], oldWords: [String]? = nil, _ request: RecoverRequest, logger: Logger, emit: @escaping Emit
    ) async throws -> RecoverReport {
        try checkRescue()
        let root = try TypedWords.root(words)
        let isPseudonym = RootSecret.isPseudonym(root)
        if isPseudonym { try checkPseudonym(true) }
        let founding = try oldWords.map { try TypedWords.root($0) }
        let start = try await begin(root, mayContinue: !request.withForgotten && !isMending, logger: logger)
        var setup = self
        if awaitsFormerPort { setup.configuration.broker.publicHost = "" }
        let lacking = Lacking(setup.configuration)
        setup.forgotten = await forgotten(in: start.aside)
        setup.formerHeads = start.former?.history
        var request = request
        request.givenUp = start.givenUp.map(\.description)
        do {
            try make(lacking, root: root, founding: founding)
            var (report, estate) = try await setup.rebuild(request, isMarked: isPseudonym, logger: logger, emit: emit)
            try start.requireSuccession(by: estate.history, to: estate.head)
            let hosting = try await rejoin(&report, &estate, request, root: root, logger: logger, emit: emit)
            try saveOptions(hosting: hosting, becomesHost: lacking.members)
            if let replaced = start.replaced {
                try holdBackups(since: replaced, estate, withForgotten: request.withForgotten, emit: emit)
            }
            try takeOver(estate, after: start, hosting: hosting, becomesHost: lacking.members, &report, emit: emit)
            if isPseudonym { try keepPseudonymous() }
            try complete(start, emit: emit)
            return report
        } catch {
            try undo(start, lacking)
            throw await explaining(error)
        }
    }

    /// Nobody else works in the directory meanwhile.
    private func begin(_ root: SecretBytes, mayContinue: Bool, logger: Logger) async throws -> RecoveryStart {
        try directory.create()
        try await RootKeys(directory).settle(logger.noting)
        let lock = try DirectoryLock(Array(directory.path.utf8))
        defer { lock.close() }
        if directory.isSettingUp {
            // Half a node, of which nobody knows the words.
            removeKeys()
            unlink(directory.setupMark)
        }
        return try await RecoveryStart(in: directory, file: file, root: root, mayContinue: mayContinue)
    }

    /// - Parameter founding: the root under which the lost machine started its network, if that was another.
    private func make(_ lacking: Lacking, root: SecretBytes, founding: SecretBytes?) throws {
        if lacking.nodeKey {
            try SecretFile.node.write(SecretBytes(random: NodeKeys.secretCount), to: directory.nodeKey)
        }
        // Friends know the broker of whoever has these words again.
        if lacking.fabricKey || founding != nil && isGathering {
            let secret = OwnerKeys.fabricSecret(root: founding ?? root)
            try SecretFile.fabric.write(secret, to: directory.fabricKey, replacing: true)
        }
        if lacking.members {
            try directory.state.members.write(.init(MemberList(gathering: .init(since: SystemTime().now))))
        }
    }

    private var isGathering: Bool { (try? directory.state.members.read()?.list.gathering) != nil }

    /// Writes the command's options to the configuration, which may come from an earlier `recover --from`.
    private func saveOptions(hosting: [ConfigurationOverride], becomesHost: Bool) throws {
        var listen: [ConfigurationOverride] = []
        if access(file, F_OK) != 0 {
            try writeConfiguration()
        } else if becomesHost {
            listen = overriding.filter { $0.key == "broker.listen" }
        }
        // Without it, the node could not reach the copies that it has just found.
        let strangers = overriding.filter { $0.key == "strangers.store" }
        for settings in [listen, hosting, strangers] where !settings.isEmpty {
            try ConfigurationEdit.set(settings, in: file)
        }
    }

    /// The lost machine's settings, stores and saved files.
    private func takeOver(
        _ estate: Estate, after start: RecoveryStart, hosting: [ConfigurationOverride], becomesHost: Bool,
        _ report: inout RecoverReport, emit: Emit
    ) throws {
        let isNewMachine = start.isNewMachine && !isMending
        let isFirst = start.isEmpty || !start.isContinued && !directory.awaitsSettings
        let record =
            try start.isEmpty && isNewMachine || configuration.owner.readOnly ? nil : directory.inheritance.read()
        let known = record?.isOpen == true ? record : nil
        try inherit(
            estate, after: start, since: known, isNewMachine: isNewMachine, becomesHost: becomesHost, &report,
            emit: emit)
        report.list(hosting, in: file)
        try inheritStores(from: isNewMachine ? estate.settings : nil, into: &report)
        inheritFiles(estate.files, into: &report)
        if isNewMachine, isFirst, !configuration.owner.readOnly { try lateSettings(estate, report).begin() }
        try withholdSets(estate, after: start.former, isMerged: known != nil, into: &report, emit: emit)
    }

    private func complete(_ start: RecoveryStart, emit: Emit) throws {
        let wasLocked = (try? start.aside?.key.isLocked) == true
        try start.complete()
        guard wasLocked else { return }
        let text = "no longer protected by a passphrase; run `quloud key passphrase` to set one"
        emit(OperationEvent(Note(.keyUnlocked, subject: directory.ownerKey, text)))
    }

    private func undo(_ start: RecoveryStart, _ lacking: Lacking) throws {
        // A friend may have admitted this node's id already.
        if lacking.nodeKey, rescuers.isEmpty { unlink(directory.nodeKey) }
        if lacking.nodeKey { unlink(directory.peers) }
        if lacking.fabricKey { unlink(directory.fabricKey) }
        if lacking.members { try? directory.state.forgetHosting() }
        for source in sources where start.isEmpty { StoreChoice.forgetCredentials(of: source, in: configuration) }
        try start.undo()
    }
}

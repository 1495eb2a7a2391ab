import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudOwner
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// The saved files, and what a recovery takes over from an earlier one or an earlier catalog in the same directory.
extension NodeSetup {
    func lateSettings(_ estate: Estate, _ report: RecoverReport, settings: [UInt8]? = nil) -> LateSettings {
        let found = LateSettings.Found(
            head: UInt64(clamping: report.headSequence), awaited: report.awaited?.count ?? 0,
            settings: settings ?? estate.settings ?? [], files: estate.files)
        return LateSettings(
            found: found, file: file, directory: directory, isAttended: true,
            isBrokerHost: configuration.runsSharedBroker)
    }

    /// An old copy that has lost a fork is about to be asked which settings to keep. Those of its own branch are
    /// proposed again, and the next head would save them over the newer ones before it has answered.
    func estate(of owner: OwnerService) async throws -> Estate {
        let estate = try await Estate(owner.context)
        // An earlier recovery may have seen this head, but not its settings.
        let wereUnread = (try? directory.inheritance.read())?.withheld[Inheritance.unread] != nil
        if let formerHeads, let head = estate.head, !formerHeads.contains(head) || wereUnread, estate.hasLastSettings,
            estate.otherSettings != nil, let newer = estate.settings
        {
            try await owner.propose(SettingsPart.split(newer).map { .settingsSaved($0) })
        }
        return estate
    }

    /// Applies what has changed since the settings that an earlier recovery took.
    /// - Returns: the sets that the configuration has now.
    func inheritChanges(since known: Inheritance, _ estate: Estate, _ report: inout RecoverReport) throws
        -> [Configuration.Backup]
    {
        let late = lateSettings(estate, report)
        // A log with gaps may end in settings that are older still.
        if estate.hasLastSettings, estate.settings != nil { report.settings = try late.take(after: known) }
        let written = try ConfigurationEdit(file).before(late.paths)
        if late.found.awaited == 0 {
            var here = written
            here.node.dataDirectory = directory.path
            try directory.closeInheritance(for: here)
        }
        return written.backups
    }

    /// Names what the history has changed since this data directory was copied, until the owner has decided on it.
    /// Nothing is applied: whoever else has the phrase could choose what a working machine reads and runs.
    func withholdChanges(since former: FormerCatalog, _ estate: Estate, _ report: inout RecoverReport) throws {
        guard !configuration.owner.readOnly, estate.hasLastSettings, let head = estate.head else { return }
        // An old copy that has gone on backing up may have the longer branch of a fork.
        guard let newer = former.history.contains(head) ? estate.otherSettings : estate.settings,
            newer != PortableSettings(configuration).stored
        else { return }
        report.settings = report.settings ?? RestoredSettings(file: file)
        var late = lateSettings(estate, report, settings: newer)
        late.appliesNothing = true
        let settings = String(decoding: former.settings ?? [], as: UTF8.self)
        var known = Inheritance(file: file, head: 0, awaited: 0, settings: settings, isOpen: false)
        known.withheld = try directory.inheritance.read()?.undecided(in: configuration) ?? [:]
        let taken = try late.take(after: known)
        report.settings?.kept = taken?.kept ?? []
        report.settings?.files = taken?.files
        if let copy = taken?.copy { report.settings?.copy = copy }
        var here = try ConfigurationEdit(file).before(late.paths)
        here.node.dataDirectory = directory.path
        try directory.closeInheritance(for: here)
    }

    /// A machine whose files came from an earlier recovery must not bury the snapshots that it has missed.
    func holdBackups(since former: FormerCatalog, _ estate: Estate, withForgotten: Bool, emit: Emit) throws {
        guard !configuration.owner.readOnly else { return }
        let arrived = try RestoreHold(in: directory.state).holdForMissed(
            among: estate.snapshots, known: former.snapshots, withForgotten: withForgotten,
            recoveredAt: former.recoveredAt)
        for newer in arrived {
            let text =
                "backups of \(newer.backup) are on hold, because this machine has not restored one of its snapshots; "
                + newer.advice
            emit(.note(NoteReport(isWarning: true, text: text)))
        }
    }

    /// Names the sets that the configuration lacks or has differently, where no former catalog tells which side has
    /// changed them, and those whose last version could not be read.
    /// - Parameter isMerged: the configuration has taken the changes since an earlier recovery.
    func withholdSets(
        _ estate: Estate, after former: FormerCatalog?, isMerged: Bool, into report: inout RecoverReport, emit: Emit
    ) throws {
        guard !configuration.owner.readOnly else { return }
        var here = try ConfigurationEdit(file).before(.current(environment: Environment.all()))
        here.node.dataDirectory = directory.path
        here.owner.readOnly = configuration.owner.readOnly
        let sets = LostSets(configuration: here)
        let unread = UnreadSettings(sets: sets, file: file)
        guard estate.hasLastSettings else {
            guard let head = estate.head, former?.history.contains(head) != true else { return }
            try unread.begin(logSize: estate.logSize)
            let text =
                "the last saved ones may be in a part of the custody log that no holder has returned, "
                + "so no retention policy is applied for now; see `quloud status`"
            return emit(OperationEvent(Note(.recoveryGap, subject: "settings", text)))
        }
        // The former catalog has not seen them either.
        let wereUnread = try unread.logSize() != nil
        guard isMerged || former == nil || wereUnread else { return }
        var lost: [String] = []
        for settings in [isMerged ? nil : estate.settings, estate.otherSettings].compactMap(\.self) {
            lost += try sets.withhold(against: settings, file: file).filter { !lost.contains($0) }
        }
        try unread.end()
        guard !lost.isEmpty else { return }
        var restored = report.settings ?? RestoredSettings(file: file)
        restored.kept += lost.filter { !restored.kept.contains($0) }
        restored.copy = directory.recoveredSettings
        report.settings = restored
    }

    /// The last step of a recovery, once the configuration has all that names a file.
    func inheritFiles(_ found: FoundFiles, into report: inout RecoverReport) {
        let paths = ConfigurationPaths.current(environment: Environment.all())
        var (files, missing) = (ReturnedFiles(), [String]())
        do {
            (files, missing) = try FilesReturn(found: found, file: file, paths: paths, directory: directory).run()
        } catch {
            // The catalog is worth more than these.
            let failure = Failure(explaining: error)
            files.lacking = [
                .init(
                    purpose: "any token, key or exclude file", reason: "could not be written (\(failure.message))",
                    hint: "correct that, and run `quloud recover` again")
            ]
        }
        files.restored = (report.settings?.files?.restored ?? []) + files.restored
        guard files != ReturnedFiles() else { return }
        report.settings = report.settings ?? RestoredSettings(file: file)
        report.settings?.files = files
        report.settings?.missingFiles = missing
    }

    /// Only the catalog knows all snapshots that can be taken back. Nil if it cannot tell.
    func forgotten(in aside: OwnerAside?) async -> [ForgottenSnapshot]? {
        guard let path = aside?.catalog, FileAccess.exists(path),
            let catalog = try? await SQLiteOwnerCatalog.open(at: path)
        else { return nil }
        let forgotten = try? await catalog.forgotten()
        try? await catalog.close()
        return forgotten
    }

    /// Finds those that earlier catalog heads list, where the old catalog is lost. The new one is worth more than they.
    func searchForgotten(in context: OwnerContext, emit: Emit) async throws {
        guard isMending, forgotten == nil else { return }
        do { try await ForgottenSearch(context).run() } catch {
            try Task.checkCancellation()
            let text = "cannot list them for `quloud undelete`: \(Failure(explaining: error).message)"
            emit(OperationEvent(Note(.recoveryGap, subject: "forgotten snapshots", text)))
        }
    }
}

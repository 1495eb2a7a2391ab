import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudRuntime
import QuloudServices
import QuloudSystem

extension Session {
    /// The result of a change to the configuration file.
    struct Edited {
        let configuration: Configuration
        /// nil if no daemon is running.
        let reload: ReloadReport?

        /// To append to the line that says what changed.
        var effect: String { reload?.text ?? "this takes effect when the daemon starts" }
    }

    /// Changes the file, and has a running daemon reload it. If the result is invalid, or the daemon refuses it, the
    /// file stays as it was.
    func edit(_ change: (inout ConfigurationEdit) throws -> Void) async throws -> Edited {
        let file = try existingFile()
        // Says that there is no node yet. A file with a wrong value can be edited, to correct it.
        if !FileAccess.exists(file) { _ = try existingNode() }
        var edit = try ConfigurationEdit(file)
        let before = try? edit.before(paths)
        let known = Set(before?.warnings.map(\.message) ?? [])
        try change(&edit)
        if let before, let raise = RedundancyChange(from: before, to: try edit.after(paths)) {
            try await announce(raise)
        }
        let configuration = try edit.save(paths)
        for warning in before.map({ Reupload.warnings(from: $0, to: configuration) }) ?? [] { output.warning(warning) }
        for warning in configuration.warnings where !known.contains(warning.message) { output.warning(warning.message) }
        do {
            // A daemon that has to refuse a new data directory is found in the old one.
            let isMoved = before.map { $0.node.dataDirectory != configuration.node.dataDirectory } ?? false
            if isMoved, let before { _ = try await QuloudNode.reload(before) }
            let reloaded = try await reload()
            await QuloudNode.copyConfiguration(try existingNode().configuration, from: file, logger: .silent)
            if let warning = before.flatMap(configuration.brokerMoveWarning) { output.warning(warning) }
            return Edited(configuration: configuration, reload: reloaded)
        } catch {
            let failure = Failure(explaining: error)
            guard try edit.undo() else {
                throw Failure(failure.kind, failure.messages + ["\(file) has the change"], hint: failure.hint)
            }
            throw Failure(failure.kind, failure.messages + ["\(file) was left as it was"], hint: failure.hint)
        }
    }

    private func announce(_ change: RedundancyChange) async throws {
        // A node that cannot be opened may need this very change.
        let stored = (try? await perform(StatusRequest())).map { $0.owner?.sealedBytes ?? 0 }
        guard let text = change.text(storedBytes: stored) else { return }
        try confirm(despite: text, hint: "`quloud plan` shows what each setting costs")
    }

    /// At a terminal, the user decides. A script is only told.
    func confirm(despite warning: String, hint: String) throws {
        output.warning(warning)
        guard Terminal.isInput, StandardStream.output.isTerminal, !options.json else { return }
        guard try Terminal.ask("Continue? [y/N] ").lowercased().hasPrefix("y") else {
            throw Failure(.usage, "nothing was changed", hint: hint)
        }
    }

    /// Waits until the daemon runs with the file's settings.
    /// - Returns: nil if there is no daemon.
    @discardableResult
    func reload() async throws -> ReloadReport? { try await QuloudNode.reload(existingNode().configuration) }

    /// Words of the command line as the value of `key`, in TOML.
    func toml(_ words: [String], for key: ConfigurationKey) throws(Failure) -> String {
        let isPatterns = key.name == "excludes"
        return try key.toml(from: isPatterns ? words.map { expanded(RawText($0)).exactText ?? $0 } : words) {
            String(decoding: absolute(RawText($0)).bytes, as: UTF8.self)
        }
    }

    /// Shows the warnings about the configuration's values.
    func showConfigurationWarnings() throws {
        for warning in try existingNode().configuration.warnings { output.warning(warning.description) }
    }
}

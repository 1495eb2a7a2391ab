import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud open`: what somebody else shares, into a folder.
package struct OpenShareRequest: Operation {
    package static let name = "open-share"
    package static let fabricNeed = FabricNeed.always

    /// Twelve words, or a line for this owner's card.
    package var code: String
    /// Absolute.
    package var target: RawText
    package var overwrite: Bool
    /// Through the restore helper, which gives the files to the owner of the target.
    package var isUndoable: Bool?

    package init(code: String, target: RawText, overwrite: Bool = false) {
        (self.code, self.target, self.overwrite) = (code, target, overwrite)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreReport {
        let owner = try node.owner()
        let code = try read(with: owner.context.keys.contact)
        try await owner.context.requireBroker(to: "open the share")
        let reading = try ReadShare(owner.context, code, over: try await node.openCatalog())
        guard isUndoable == true else { return try await restore(reading, in: node, emit: emit) }
        let folder = await owner.tree.resolvePresent(target.bytes)
        let plan = UndoablePlan(
            title: "Download of a share to \(target)", target: folder, overwrites: overwrite, tops: [folder])
        return try await node.undoably(plan) { node, _ in try await restore(reading, in: node, emit: emit) }
    }

    private func restore(_ reading: ReadShare, in node: NodeServices, emit: @escaping Emit) async throws
        -> RestoreReport
    {
        let owner = try node.owner()
        let tree = try RestoreRequest.openTarget(target, overwrite: overwrite, in: node)
        let observer = OperationEvent.observer(emit)
        let ((snapshot, done), took) = try await owner.timed {
            let snapshot = try await reading.find()
            return (snapshot, try await reading.restore(snapshot, into: tree, observer: observer))
        }
        let caveats = try await SnapshotCaveats(ofForeign: snapshot, reading.browser())
        for note in caveats.notes { emit(.note(note)) }
        var report = RestoreReport(
            snapshot: snapshot.id.description, takenAt: snapshot.createdAt.milliseconds, newer: 0, target: target,
            files: done.files, unchanged: done.unchangedFiles, bytes: done.bytes, problems: done.problems,
            incomplete: done.incomplete, missed: snapshot.problems, seconds: took.inSeconds)
        report.caveats = caveats.isEmpty ? nil : caveats
        return report
    }

    private func read(with keys: ContactKeys) throws -> ShareCode {
        if SealedCode.isOne(code) { return try SealedCode.open(code, with: keys) }
        do {
            return try ShareCode(words: code.split(whereSeparator: \.isWhitespace).map(String.init))
        } catch {
            throw Failure(.wrongKey, "invalid share code: \(error)", hint: "check each of the 12 words")
        }
    }
}

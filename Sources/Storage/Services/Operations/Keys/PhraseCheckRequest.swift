import QuloudCore
import QuloudCrypto
import QuloudOwner

/// Checks the paper copy of the recovery phrase, which no rehearsal can. Only a public key is sent to the node.
package struct PhraseCheckRequest: Operation {
    package static let name = "check-phrase"
    package static let fabricNeed = FabricNeed.never

    private let headKey: String

    package init(_ words: [String]) throws(Failure) {
        do {
            headKey = try OwnerKeys(root: RecoveryWords.decode(words)).headKey.description
        } catch {
            throw Failure(
                .wrongKey, "invalid recovery phrase: \(error)", hint: "check each word against your paper copy")
        }
    }

    /// Returns the time of the check.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Int64 {
        let context = try node.owner().context
        guard headKey == context.keys.headKey.description else {
            throw Failure(
                .wrongKey, "this is not the recovery phrase of this node's backups",
                hint: "it is an earlier phrase, or another node's; run `quloud key show` and write down the current one"
            )
        }
        try await context.requireCurrentPhrase()
        let now = context.time.now
        var record = RehearsalRecord()
        record.pass = .init(at: now, form: .full, owner: context.keys.headKey)
        try await context.keep(record, of: RehearsalRecord.phraseSubject)
        return now.milliseconds
    }
}

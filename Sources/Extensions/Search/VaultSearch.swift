import QuloudCore
import QuloudServices

/// Indexes and searches one vault. Only `index` needs the node.
package struct VaultSearch: Sendable {
    package struct Tools: Sendable {
        package var documents: (any DocumentReader)?
        /// These load their models, and return nil if none is configured.
        package var embedder: @Sendable () async throws -> (any Embedder)? = { nil }
        package var model: @Sendable () async throws -> (any LanguageModel)? = { nil }
        /// What the language model's context leaves for passages.
        package var passageTokens = 4096

        package init() {}
    }

    private let vault: String
    /// The text of a contact card, or a name.
    private let owner: String?
    private let indexes: any TextIndexes
    private let tools: Tools
    /// The least time between two updates that erase old words.
    var erasureInterval = Duration.zero

    private static let passagesMax = 8

    package init(_ vault: String, of owner: String?, in indexes: any TextIndexes, _ tools: Tools) {
        (self.vault, self.owner, self.indexes, self.tools) = (vault, owner, indexes, tools)
    }

    /// - Parameter fetch: has the node carry the request out.
    package func index(
        fetch: (IndexVaultRequest) async throws -> IndexVaultRequest.Report,
        willWait: () -> Void = {}, progress: (_ done: Int, _ total: Int) -> Void = { _, _ in }
    ) async throws -> TextIndexReport {
        try await indexes.exclusively(willWait: willWait) { try await update(fetch: fetch, progress: progress) }
    }

    private func update(
        fetch: (IndexVaultRequest) async throws -> IndexVaultRequest.Report, progress: (Int, Int) -> Void
    ) async throws -> TextIndexReport {
        var read = 0
        while true {
            let step = try await fetch(IndexVaultRequest(vault, of: owner, for: tools.documents?.converters ?? []))
            read += step.counts.read
            let report = try await indexes.open(step.index).closing { index -> TextIndexReport? in
                if let documents = tools.documents { try await Indexer(index).convert(with: documents) }
                guard step.isComplete else { return nil }
                let now = Timestamp(milliseconds: step.fetchedAt)
                try await Indexer(index).eraseOldWords(at: now, atMostEvery: erasureInterval)
                try await index.set(.backedUpAt, to: step.backedUpAt.map(String.init) ?? "")
                try await index.set(.indexedAt, to: String(step.fetchedAt))
                if let embedder = try await tools.embedder() {
                    try await Indexer(index).embed(with: embedder, progress: progress)
                }
                try await index.set(.snapshots, to: step.fingerprint)
                var report = step.counts
                let (counts, unreadable) = (try await index.counts(), try await index.skipped())
                (report.read, report.files, report.passages, report.embedded) = (
                    read, counts.files, counts.passages, counts.embedded
                )
                report.skipped = Array((unreadable + report.skipped).prefix(Indexer.namedMax))
                report.skippedCount += unreadable.count
                return report
            }
            if let report { return report }
        }
    }

    /// - Parameters:
    ///   - continues: the question follows up on the last one.
    ///   - answers: asks the language model, if one is configured.
    ///   - now: nil to keep the question out of the history.
    /// - Returns: the report, and the prompt for a model.
    package func ask(_ question: String, continues: Bool, answers: Bool, at now: Timestamp?) async throws -> (
        PassagesReport, prompt: String
    ) {
        try await indexes.open(existingName()).closing { index in
            let counts = try await index.counts()
            guard counts.files > 0 else { throw notIndexed }
            let earlier = continues ? try await index.history(last: 1).first : nil
            if continues, earlier == nil {
                throw Failure(
                    .notFound, "there is no earlier question about vault \(vault)", hint: "leave out --continue")
            }
            let query = question + (earlier.map { " " + $0.question } ?? "")
            var report = PassagesReport(question: question, passages: [])
            report.indexedAt = try await index.setting(.indexedAt).flatMap { Int64($0) }
            report.backedUpAt = try await index.setting(.backedUpAt).flatMap { Int64($0) }
            let vector = try await vector(of: query, index, counts, &report)
            report.passages = try await index.search(query, vector: vector, limit: Self.passagesMax)
            if answers, !report.passages.isEmpty, let model = try await tools.model() {
                let fitted = try await answer(question, from: report.passages, after: earlier, by: model)
                (report.passages, report.answer) = (fitted.passages, fitted.text)
            }
            if let now {
                let files = report.passages.map(\.path)
                try await index.add(
                    AskedQuestion(at: now.milliseconds, question: question, answer: report.answer, files: files))
            }
            return (report, Prompt.text(question, report.passages, after: earlier))
        }
    }

    /// The oldest first, with those from before the vault's owner replaced their recovery phrase.
    package func history() async throws -> [AskedQuestion] {
        var asked: [AskedQuestion] = []
        for name in try await lineage() { asked += try await questions(in: name) }
        return asked.sorted { $0.at < $1.at }
    }

    /// Erases what `history` shows.
    /// - Returns: how many questions remain about other owners' vaults of the same name.
    package func clearHistory() async throws -> Int {
        for name in try await lineage() { try await indexes.open(name).closing { try await $0.clearHistory() } }
        var remaining = 0
        for name in try await indexes.names(of: vault) { remaining += try await questions(in: name).count }
        return remaining
    }

    private func questions(in name: IndexName) async throws -> [AskedQuestion] {
        try await indexes.open(name).closing { try await $0.history(last: .max) }
    }

    /// The indexes that the current one has superseded, and that one.
    private func lineage() async throws -> [IndexName] {
        let current = try await existingName()
        guard let called = try await standing(of: current).owner else { return [current] }
        var former: [IndexName] = []
        for name in try await indexes.names(of: vault) where name != current {
            if try await standing(of: name) == (called, true) { former.append(name) }
        }
        return former + [current]
    }

    private func standing(of name: IndexName) async throws -> (owner: String?, isSuperseded: Bool) {
        try await indexes.open(name).closing {
            (try await $0.setting(.owner), try await $0.setting(.isSuperseded) == "yes")
        }
    }

    private func answer(
        _ question: String, from passages: [Passage], after earlier: AskedQuestion?, by model: any LanguageModel
    ) async throws -> FittedAnswer {
        let likely = Prompt.fitting(passages, question, after: earlier, tokens: tools.passageTokens)
        let fitted = try await FittedAnswer.obtain(question, from: likely) {
            try await model.answer(Prompt.text(question, $0, after: earlier))
        }
        guard let fitted else {
            throw Failure(
                .failed, "the question and its answer do not fit into the model's context",
                hint: "shorten the question, or raise [search] context_tokens")
        }
        return fitted
    }

    private func vector(of query: String, _ index: any TextIndex, _ counts: IndexCounts, _ report: inout PassagesReport)
        async throws -> [Float]?
    {
        guard let embedder = try await tools.embedder() else { return nil }
        let embedded = try await index.setting(.embeddingModel) == embedder.identity ? counts.embedded : 0
        if embedded < counts.passages {
            report.warning =
                "\(Wording.count(counts.passages - embedded, "passage")) could be searched only by keyword; "
                + "run `quloud vault index \(Wording.argument(vault))`"
        }
        report.isByMeaning = embedded > 0
        return embedded > 0 ? try await embedder.unitVectors(of: [TextParts.windows(of: query)[0]])[0] : nil
    }

    private func existingName() async throws -> IndexName {
        var names = try await indexes.names(of: vault)
        if let card = owner.flatMap({ try? ContactCard(text: $0) }) {
            names = names.filter { $0.owner == IndexName.owner(card) }
        } else if owner == nil, let own = names.first(where: { $0.owner == nil }) {
            names = [own]
        } else {
            var fitting: [IndexName] = []
            for name in names {
                let (called, isSuperseded) = try await standing(of: name)
                if !isSuperseded, owner == nil || owner == called { fitting.append(name) }
            }
            names = fitting
        }
        guard let name = names.first else { throw notIndexed }
        guard names.count == 1 else {
            throw Failure(
                .usage, "vaults named \(vault) of several owners are indexed here",
                hint: "choose one with `--of FILE`, where FILE contains that owner's card from `quloud contact`")
        }
        return name
    }

    private var notIndexed: Failure {
        Failure(.notFound, "vault \(vault) has no indexed text", hint: "quloud vault index \(Wording.argument(vault))")
    }
}

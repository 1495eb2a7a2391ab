import QuloudCore
import QuloudServices

/// The commands' part of searching a vault. Only `index` needs the node.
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

    private static let passagesMax = 8

    package init(_ vault: String, of owner: String?, in indexes: any TextIndexes, _ tools: Tools) {
        (self.vault, self.owner, self.indexes, self.tools) = (vault, owner, indexes, tools)
    }

    /// - Parameter fetch: has the node carry the request out.
    package func index(
        fetch: (IndexVaultRequest) async throws -> IndexVaultRequest.Report,
        progress: (_ done: Int, _ total: Int) -> Void
    ) async throws -> TextIndexReport {
        let embedder = try await tools.embedder()
        var read = 0
        while true {
            let step = try await fetch(IndexVaultRequest(vault, of: owner, readsPDF: tools.documents != nil))
            read += step.counts.read
            let report = try await indexes.open(step.index).closing { index -> TextIndexReport? in
                if let documents = tools.documents { try await Indexer(index).convert(with: documents) }
                guard step.isComplete else { return nil }
                if let embedder { try await Indexer(index).embed(with: embedder, progress: progress) }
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
    /// - Returns: the report, and the prompt for a model.
    package func ask(_ question: String, continues: Bool, answers: Bool, at now: Timestamp) async throws -> (
        PassagesReport, prompt: String
    ) {
        try await existingIndex().closing { index in
            let counts = try await index.counts()
            guard counts.files > 0 else { throw notIndexed }
            let earlier = continues ? try await index.history(last: 1).first : nil
            if continues, earlier == nil {
                throw Failure(
                    .notFound, "there is no earlier question about vault \(vault)", hint: "leave out --continue")
            }
            let query = question + (earlier.map { " " + $0.question } ?? "")
            var report = PassagesReport(question: question, passages: [])
            let vector = try await vector(of: query, index, counts, &report)
            report.passages = try await index.search(query, vector: vector, limit: Self.passagesMax)
            if answers, !report.passages.isEmpty, let model = try await tools.model() {
                report.passages = Prompt.fitting(report.passages, tokens: tools.passageTokens)
                report.answer = try await model.answer(Prompt.text(question, report.passages, after: earlier))
            }
            try await index.add(
                AskedQuestion(
                    at: now.milliseconds, question: question, answer: report.answer, files: report.passages.map(\.path))
            )
            return (report, Prompt.text(question, report.passages, after: earlier))
        }
    }

    package func history() async throws -> [AskedQuestion] {
        try await existingIndex().closing { try await $0.history(last: .max) }
    }

    package func clearHistory() async throws { try await existingIndex().closing { try await $0.clearHistory() } }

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

    private func existingIndex() async throws -> any TextIndex {
        var names = try await indexes.names(of: vault)
        if let card = owner.flatMap({ try? ContactCard(text: $0) }) {
            names = names.filter { $0.owner == IndexName.owner(card) }
        } else if owner == nil, let own = names.first(where: { $0.owner == nil }) {
            names = [own]
        } else {
            var fitting: [IndexName] = []
            for name in names {
                let (called, isSuperseded) = try await indexes.open(name).closing {
                    (try await $0.setting(.owner), try await $0.setting(.isSuperseded) == "yes")
                }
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
        return try await indexes.open(name)
    }

    private var notIndexed: Failure {
        Failure(.notFound, "vault \(vault) has no indexed text", hint: "quloud vault index \(Wording.argument(vault))")
    }
}

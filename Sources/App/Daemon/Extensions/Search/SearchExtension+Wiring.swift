import QuloudConfiguration
import QuloudCore
import QuloudJobs
import QuloudPresentation
import QuloudSearch
import QuloudServices
import QuloudSharing
import QuloudStores
import QuloudWorker

extension SearchExtension: WiredExtension {
    static func open(_: Configuration, in environment: NodeEnvironment, beside _: ExtensionList) -> Self {
        var search = Self()
        search.indexes = TextIndexFolder(environment.directory.path)
        search.openShared = { vault, owner, node in
            let (offer, opened) = try await VaultWish(vault, owner, nil).open(in: node)
            guard let opened else { throw VaultOfferReport(offer, node).shortfall(.current) }
            return (offer.trust.owner, BrowsedVault(opened.snapshots.reversed(), in: opened.reading.browser()))
        }
        return search
    }

    /// The search in one vault, with the models of the configuration. It works in the command's process.
    package static func search(_ vault: String, of owner: String?, _ configuration: Configuration) throws(Failure)
        -> VaultSearch
    {
        let (directory, search) = (configuration.directory, configuration.search)
        try directory.requireNode()
        try directory.requireUser()
        @Sendable func model(_ file: String, _ served: String) async throws -> (any Embedder & LanguageModel)? {
            if !served.isEmpty {
                return ModelServer(
                    search.endpoint, model: served, answerTokens: search.answerTokens, timeout: search.timeout)
            }
            guard !file.isEmpty else { return nil }
            var parameters = JobParameters()
            (parameters.answerTokens, parameters.contextTokens) = (search.answerTokens, search.contextTokens)
            (parameters.seconds, parameters.memoryBytes) = (Int(search.timeout.components.seconds), 0)
            return try await LocalModel(file, runtime: search.runtime, threads: search.threads, parameters)
        }
        var tools = VaultSearch.Tools()
        (tools.documents, tools.passageTokens) = (PDFText(), search.contextTokens - search.answerTokens)
        tools.embedder = { try await model(search.embeddingModelFile, search.endpointEmbeddingModel) }
        tools.model = { try await model(search.modelFile, search.endpointModel) }
        return VaultSearch(vault, of: owner, in: TextIndexFolder(directory.path), tools)
    }
}

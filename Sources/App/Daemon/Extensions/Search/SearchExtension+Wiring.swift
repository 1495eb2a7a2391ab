import QuloudConfiguration
import QuloudCore
import QuloudJobs
import QuloudOwner
import QuloudPresentation
import QuloudSearch
import QuloudServices
import QuloudSharing
import QuloudStores
import QuloudWorker

extension SearchExtension: WiredExtension {
    static func open(_ configuration: Configuration, in environment: NodeEnvironment, beside _: ExtensionList) -> Self {
        var search = Self()
        search.indexes = TextIndexFolder(environment.directory.path)
        search.tools = tools(for: configuration)
        search.openShared = { vault, owner, node in
            let (offer, opened) = try await node.owner().context.unlessBrokerIsAway {
                try await VaultWish(vault, owner, nil).open(in: node)
            }
            guard let opened else { throw VaultOfferReport(offer, node).shortfall(.current) }
            return (offer.trust.owner, BrowsedVault(opened.snapshots.reversed(), in: opened.reading.browser()))
        }
        return search
    }

    /// The search in one vault, with the models of the configuration. It works in the command's process.
    package static func search(_ vault: String, of owner: String?, _ configuration: Configuration) throws(Failure)
        -> VaultSearch
    {
        let directory = configuration.directory
        try directory.requireNode()
        try directory.requireUser()
        return VaultSearch(vault, of: owner, in: TextIndexFolder(directory.path), tools(for: configuration))
    }

    /// `quloud model fetch`.
    package static func fetch(
        _ model: HubModel, from hub: String, into folder: String, progress: @escaping @Sendable (Int64, Int64) -> Void
    ) async throws -> FetchedModel {
        try await ModelHub(hub).fetch(model, into: folder, progress: progress)
    }

    private static func tools(for configuration: Configuration) -> VaultSearch.Tools {
        let search = configuration.search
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
        (tools.documents, tools.passageTokens) = (DocumentText(), search.contextTokens - search.answerTokens)
        tools.embedder = { try await model(search.embeddingModelFile, search.endpointEmbeddingModel) }
        tools.model = { try await model(search.modelFile, search.endpointModel) }
        return tools
    }
}

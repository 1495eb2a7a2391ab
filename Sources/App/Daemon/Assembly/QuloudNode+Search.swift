import QuloudCore
import QuloudCrypto
import QuloudJobs
import QuloudSearch
import QuloudSharing
import QuloudStores
import QuloudSystem
import QuloudWorker

extension QuloudNode {
    /// The search in one vault, with the models of the configuration. It works in the command's process.
    package static func search(_ vault: String, of owner: String?, _ configuration: Configuration) throws(Failure)
        -> VaultSearch
    {
        let (directory, search) = (DataDirectory(path: configuration.node.dataDirectory), configuration.search)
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

    /// Reads a vault's passphrase from a file, or asks for it.
    /// - Parameter isNew: asks twice, and refuses a short one.
    package static func passphraseKey(of vault: String, in file: String?, isNew: Bool) async throws -> PassphraseKey {
        try await OwnerKeyFile.pool.run {
            let typed =
                isNew
                ? try PassphraseSource.new(in: file, lengthMin: PassphraseKey.lengthMin, words: "six")
                : try PassphraseSource.known(in: file, asking: "passphrase for vault \(vault): ")
            guard let passphrase = PassphraseKey.normalised(typed) else {
                throw Failure(.usage, "the passphrase is not valid UTF-8", hint: "save its file as UTF-8")
            }
            guard !isNew || passphrase.count >= PassphraseKey.lengthMin else {
                throw Failure(
                    .usage,
                    "the passphrase must have at least \(PassphraseKey.lengthMin) bytes, because a trustee could try to guess it",
                    hint: "use six random words")
            }
            return try PassphraseKey(passphrase, vault: vault)
        }
    }
}

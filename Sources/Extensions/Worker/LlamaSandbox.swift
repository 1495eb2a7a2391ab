import QuloudCrypto
import QuloudJobs
import QuloudSearch

/// A worker's sandbox: llama.cpp in bubblewrap, with a cache of models.
package struct LlamaSandbox: Sandbox {
    private struct Model: PinnedModel {
        let file: ModelFile
        let sandbox: LlamaSandbox

        var digest: Bytes32 { file.digest }
        func cache() async throws { try await sandbox.cache.keep(file) }

        func answer(_ prompt: String, _ parameters: JobParameters) async throws -> String {
            try await sandbox.runtime.complete(prompt, with: file, parameters)
        }
    }

    private let folder: String
    private let runtime: LlamaRuntime
    private let digest: FolderDigest
    private let cache: ModelCache
    private let makeIndex: @Sendable () async throws -> any TextIndex

    package init(
        runtime folder: String, threads: Int, cache: String,
        makeIndex: @escaping @Sendable () async throws -> any TextIndex
    ) {
        (self.folder, runtime, digest) = (
            folder, LlamaRuntime(folder, threads: threads, showsErrors: false), FolderDigest(folder)
        )
        (self.cache, self.makeIndex) = (ModelCache(folder: cache), makeIndex)
    }

    package var documents: (any DocumentReader)? { DocumentText() }

    package func check() async throws(JobError) { _ = try await runtime.version() }

    package func runtimeDigest() async throws(JobError) -> Bytes32 {
        do { return try await digest.value() } catch {
            throw JobError(.runtimeFailed, "cannot read the runtime in \(folder): \(error)")
        }
    }

    package func cachedModel(_ digest: Bytes32) async throws(JobError) -> (any PinnedModel)? {
        try await cache.model(digest).map { Model(file: $0, sandbox: self) }
    }

    package func load(_ file: VaultFile) async throws -> any PinnedModel {
        Model(file: try await ModelFile { try await file.read($0, ModelFile.pieceSize) }, sandbox: self)
    }

    package func openIndex() async throws -> any TextIndex { try await makeIndex() }
}

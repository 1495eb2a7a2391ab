import QuloudCore
import QuloudCrypto
import QuloudJobs
import QuloudSearch

/// A user's own model for `quloud vault index` and `ask`, in the same sandbox as jobs.
package struct LocalModel: Embedder, LanguageModel {
    private let file: ModelFile
    private let runtime: LlamaRuntime
    private let parameters: JobParameters

    package init(_ path: String, runtime: String, threads: Int, _ parameters: JobParameters) async throws {
        do {
            file = try await ModelFile(path: path)
        } catch {
            try Task.checkCancellation()
            throw Failure(.failed, "cannot load the model \(path): \(error)", hint: "check the model files in [search]")
        }
        (self.runtime, self.parameters) = (LlamaRuntime(runtime, threads: threads, showsErrors: true), parameters)
    }

    package var identity: String { file.digest.hex }

    package func embed(_ texts: [String]) async throws -> [[Float]] {
        do { return try await runtime.embed(texts, with: file, timeout: .seconds(parameters.seconds)) } catch {
            throw Self.explain(error)
        }
    }

    package func answer(_ prompt: String) async throws -> String {
        do { return try await runtime.complete(prompt, with: file, parameters) } catch let error as JobError {
            throw Self.explain(error)
        }
    }

    private static func explain(_ error: JobError) -> Failure {
        guard !Task.isCancelled else { return .interrupted }
        let hint =
            switch error.name {
            case .limitExceeded: "raise [search] timeout or context_tokens, or use a smaller model"
            case .sandboxUnavailable:
                "the sandbox needs bubblewrap and user namespaces, and a [search] runtime that every user can read"
            default:
                "check that [search] runtime has llama.cpp, and that the model files are GGUF files of the right kind"
            }
        return Failure(.failed, error.detail, hint: hint)
    }
}

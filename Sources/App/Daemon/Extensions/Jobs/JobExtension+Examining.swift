import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudJobs
import QuloudServices
import QuloudSystem
import QuloudWorker

extension JobExtension {
    /// Tries the TPM, the sandbox and the runtime of a worker, and the runtime of the search.
    static func examine(_ configuration: Configuration) async -> [Finding] {
        let (worker, directory) = (configuration.worker, configuration.directory)
        let runtimes = Set([worker.runtime, configuration.search.runtime]).subtracting([""]).sorted()
        var findings: [Finding] = []
        if !worker.runtime.isEmpty {
            findings.append(
                await check("tpm", hint: "check [worker] tpm, and that the node's user is in the group tss") {
                    let tpm = TPMTools(worker.tpm, enrolment: directory.enrolment, worker.endorsement)
                    _ = try await tpm.identity()
                    _ = try await tpm.quote(.usual, for: Bytes32())
                    return "\(worker.tpm) signs quotes with the enrolled key"
                })
        }
        for file in [configuration.search.modelFile, configuration.search.embeddingModelFile] where !file.isEmpty {
            findings.append(
                await check("model", hint: "check the model files in [search]") {
                    guard
                        (try? FileDescriptor.open(Array(file.utf8), O_RDONLY | O_NONBLOCK).read(at: 0, count: 4))
                            == Array("GGUF".utf8)
                    else { throw Failure(.failed, "\(file) is missing, unreadable or not a GGUF file") }
                    return "\(file) is a GGUF file"
                })
        }
        guard !runtimes.isEmpty else { return findings }
        let sandbox = await check("sandbox", hint: "install bubblewrap, and allow user namespaces") {
            let limits = Bubblewrap.Limits(timeout: .seconds(60), memoryMax: 0, outputMax: 1024)
            let outcome = try await Bubblewrap.required().run(["/usr/bin/true"], limits)
            guard outcome.isSuccess else { throw JobError(.sandboxUnavailable, "bwrap \(outcome.exit.summary)") }
            return "bubblewrap starts programs without a network"
        }
        findings.append(sandbox)
        for folder in runtimes where sandbox.severity == .good {
            findings.append(
                await check("runtime", hint: "install llama.cpp there, readable by every user") {
                    "\(folder) has llama.cpp, "
                        + (try await LlamaRuntime(folder, threads: 0, showsErrors: true).version())
                })
        }
        return findings
    }
}

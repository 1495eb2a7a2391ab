import Glibc
import QuloudCore
import QuloudJobs
import QuloudSearch
import QuloudSystem

/// The programs of llama.cpp in a folder, run in the sandbox.
package struct LlamaRuntime: Sendable {
    private let folder: String
    /// 0: as many as llama.cpp chooses.
    private let threads: Int
    /// Its messages may quote the prompt, so they are not for a job's requester or a worker's log.
    private let showsErrors: Bool

    /// The model's own end of text, as llama.cpp prints it.
    private static let endMark = " [end of text]"

    package init(_ folder: String, threads: Int, showsErrors: Bool) {
        (self.folder, self.threads, self.showsErrors) = (folder, threads, showsErrors)
    }

    /// The first line of what it says of itself, which also shows that it runs in the sandbox.
    package func version() async throws(JobError) -> String {
        let limits = Bubblewrap.Limits(timeout: .seconds(60), memoryMax: 0, outputMax: 64 << 10)
        let outcome = try await run("llama-completion", ["--version"], files: [], limits)
        let lines = (outcome.errors + String(decoding: outcome.output, as: UTF8.self)).split(
            whereSeparator: \.isNewline)
        return String(lines.first { $0.hasPrefix("version") } ?? "version unknown")
    }

    /// - Throws: `JobError`, `ContextFull`.
    package func complete(_ prompt: String, with model: ModelFile, _ parameters: JobParameters) async throws
        -> String
    {
        let limits = Bubblewrap.Limits(
            timeout: .seconds(parameters.seconds), memoryMax: parameters.memoryBytes, outputMax: Opening.textMax / 4)
        // Without `--no-escape`, a backslash in a text would be read as an escape.
        let options = [
            "--file", ConfinedRun.path(ofFile: 1), "--no-escape", "--temp", "0", "--seed", "0", "--predict",
            String(parameters.answerTokens), "--ctx-size",
            String(parameters.contextTokens), "--single-turn", "--jinja", "--no-display-prompt", "--simple-io",
        ]
        let files = [model.file, try .sealed(Array(prompt.utf8))]
        var outcome = try await run("llama-completion", common + options, files: files, limits)
        for _ in 0..<2 where Self.hasLostItsEnd(outcome) {
            outcome = try await run("llama-completion", common + options, files: files, limits)
        }
        guard !Self.hasLostItsEnd(outcome) else {
            throw JobError(.runtimeFailed, "llama-completion lost the end of its answer three times")
        }
        guard !Self.isPromptTooLong(outcome) else { throw ContextFull() }
        var answer = String(decoding: outcome.output, as: UTF8.self).drop(while: \.isWhitespace)
        while answer.last?.isWhitespace == true { answer.removeLast() }
        guard !answer.isEmpty, answer != Self.endMark.dropFirst() else {
            throw JobError(.runtimeFailed, "the model gave no answer; it may not be a language model")
        }
        if answer.hasSuffix(Self.endMark) { return String(answer.dropLast(Self.endMark.count)) }
        guard Self.hasGenerated(outcome) else { return String(answer) }
        let partial = Prompt.cutOff(String(answer), at: parameters.answerTokens)
        guard !outcome.errors.contains("context full") else { throw ContextFull(partialAnswer: partial) }
        return partial
    }

    package func embed(_ texts: [String], with model: ModelFile, timeout: Duration) async throws(JobError) -> [[Float]]
    {
        // 32 bytes for each of up to 8,192 dimensions.
        let limits = Bubblewrap.Limits(timeout: timeout, memoryMax: 0, outputMax: (texts.count + 1) << 18)
        let output = try await run(
            "llama-server", EmbeddingCall.options + common, through: EmbeddingCall.launcher,
            files: [model.file, .sealed(EmbeddingCall.request(texts))], limits
        ).output
        return try EmbeddingCall.vectors(in: output)
    }

    /// llama.cpp prints through a queue that it drops when it exits, so a busy machine can lose the end of an answer.
    private static func hasLostItsEnd(_ outcome: Bubblewrap.Outcome) -> Bool {
        hasGenerated(outcome) && !outcome.output.reversed().starts(with: "\n\n".utf8)
    }

    private static func hasGenerated(_ outcome: Bubblewrap.Outcome) -> Bool {
        outcome.errors.contains("generate: n_ctx")
    }

    /// The same queue can lose the line that says why it failed.
    private static func hasLostItsReason(_ outcome: Bubblewrap.Outcome) -> Bool {
        outcome.exit == .code(1) && !outcome.errors.contains(" E ")
    }

    private static func isPromptTooLong(_ outcome: Bubblewrap.Outcome) -> Bool {
        !outcome.isSuccess && outcome.errors.contains("prompt is too long")
    }

    private var common: [String] {
        ["--model", ConfinedRun.path(ofFile: 0), "--no-warmup"]
            + (threads > 0 ? ["--threads", String(threads)] : [])
    }

    private func run(
        _ name: String, _ arguments: [String], through launcher: [String] = [], files: [FileDescriptor],
        _ limits: Bubblewrap.Limits
    ) async throws(JobError) -> Bubblewrap.Outcome {
        guard
            let place = ["/bin/\(name)", "/\(name)"].first(where: {
                faccessat(AT_FDCWD, folder + $0, F_OK, AT_EACCESS) == 0
            })
        else {
            throw JobError(.runtimeFailed, "neither \(folder) nor its folder bin has \(name)")
        }
        let sandbox = try Bubblewrap.required()
        let command = launcher + [Bubblewrap.runtimeFolder + place] + arguments
        var outcome = try await sandbox.run(command, runtime: folder, files: files, limits)
        for _ in 0..<2 where Self.hasLostItsReason(outcome) {
            outcome = try await sandbox.run(command, runtime: folder, files: files, limits)
        }
        if outcome.isSuccess || Self.isPromptTooLong(outcome) { return outcome }
        let errors = outcome.errors.lowercased()
        if limits.memoryMax > 0,
            ["failed to allocate", "cannot allocate", "bad_alloc", "failed to map"].contains(where: {
                errors.contains($0)
            })
        {
            throw JobError(
                .limitExceeded, "\(name) ran out of memory", expected: "at most \(Wording.bytes(limits.memoryMax))")
        }
        let last = showsErrors ? outcome.errors.split(whereSeparator: \.isNewline).last.map { ": \($0)" } : nil
        throw JobError(.runtimeFailed, "\(name) \(outcome.exit.summary)\(last ?? "")")
    }
}

import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudSearch
import QuloudServices

/// `quloud model fetch`. It needs no node.
struct ModelCommand: Command {
    var model: HubModel
    var folder: RawText

    static let definition = CommandDefinition(
        name: "model", summary: "download a model for searches and jobs",
        options: [Option("to", value: "FOLDER", isRaw: true)],
        help: """
            Usage: quloud model fetch MODEL [--to FOLDER]

            Downloads a public file from Hugging Face, and keeps it only if it has the SHA-256 that the hub
            states. MODEL is OWNER/REPOSITORY/FILE, or the address of the file's page. An interrupted download
            continues when you run the command again. The variable HF_ENDPOINT names a mirror.

            Options:
              --to FOLDER         where to store the file (default: the current folder)

            Examples:
              quloud model fetch gpustack/bge-m3-GGUF/bge-m3-Q8_0.gguf --to /srv/models
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        guard action == "fetch" else { throw arguments.unknown(action: action) }
        let name = try arguments.next("MODEL")
        guard let model = HubModel(name) else {
            throw UsageError(
                "\"\(name)\" does not name a file on Hugging Face",
                hint: "use OWNER/REPOSITORY/FILE, such as gpustack/bge-m3-GGUF/bge-m3-Q8_0.gguf")
        }
        return ModelCommand(model: model, folder: arguments.values("to").first ?? RawText("."))
    }

    var worksAsNode: Bool { false }

    func run(_ session: Session) async throws {
        let hub = session.environment["HF_ENDPOINT"].flatMap { $0.isEmpty ? nil : $0 } ?? "https://huggingface.co"
        let report = try await session.watching { _ in
            try await SearchExtension.fetch(model, from: hub, into: session.absolute(folder).text) { done, total in
                session.output.note("downloaded \(HumanText.bytes(Int(done))) of \(HumanText.bytes(Int(total)))")
            }
        }
        let text = """
            \(SafeText.line(report.path)) has the SHA-256 that the hub states: \(report.sha256)
            to use it, name it as [search] model_file or embedding_model_file
            """
        try session.conclude(report, text: text, nil)
    }
}

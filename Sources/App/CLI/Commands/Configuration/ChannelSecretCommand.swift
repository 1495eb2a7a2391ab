import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudSystem

/// `quloud notify secret` and `quloud notify url`
struct ChannelSecretCommand: Command {
    var name: String
    var isURL: Bool

    func run(_ session: Session) async throws {
        let configuration = try session.existingNode().configuration
        let key = try key(of: configuration.notifies[try index(in: configuration)])
        let secret = try session.secretLine(prompt: "\(isURL ? "URL" : "secret") of \(name): ")
        guard !secret.isEmpty else {
            throw UsageError("nothing was entered", hint: "type it at the prompt, or pass it on standard input")
        }
        // Without the key's own message, which would repeat the secret.
        guard !isURL || !secret.hasPrefix("/") && (try? key.value(of: secret)) != nil else {
            throw UsageError("that is not a URL", hint: "enter one that begins with https://")
        }
        let file = try QuloudNode.save(secret: secret, isURL: isURL, ofChannel: name, in: configuration)
        let edited = try await session.edit { edit in
            try edit.set(key, at: try index(in: try edit.before(session.paths)), to: TOMLText.quote(file))
        }
        let channel = edited.configuration.notifies[try index(in: edited.configuration)]
        let next = "run `quloud notify test \(Wording.argument(name))` to try it"
        try session.conclude(ConfiguredChannel(channel), text: "saved it in \(file)\n\(next)", nil)
    }

    private func index(in configuration: Configuration) throws(Failure) -> Int {
        if let index = configuration.notifies.firstIndex(where: { $0.title == name }) { return index }
        throw Failure(.notFound, "there is no channel named \(name)", hint: "run `quloud notify` to list the channels")
    }

    private func key(of channel: Configuration.Notify) throws -> ConfigurationKey {
        let way = channel.ways.first?.name ?? ""
        let hasNone = isURL ? ["command", "mail"].contains(way) : way == "command"
        guard !hasNone else {
            throw UsageError("a \(way) channel has no \(isURL ? "URL" : "secret")", hint: "see `quloud help notify`")
        }
        return try ConfigurationKey.find(isURL ? way : "secret_file", among: ConfigurationKey.notifyKeys)
    }
}

extension Session {
    /// One line from the terminal, which does not show it, or from standard input.
    func secretLine(prompt: String) throws -> String {
        let typed =
            isatty(STDIN_FILENO) == 1
            ? try Terminal.ask(prompt)
            : TextFile.text(try FileDescriptor(dup(STDIN_FILENO)).readToEnd(sizeMax: 4096))
        return typed.split(whereSeparator: \.isNewline).first.map(String.init) ?? ""
    }
}

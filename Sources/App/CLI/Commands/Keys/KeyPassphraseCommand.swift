import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudSystem

/// `quloud key passphrase`: locks the owner's key.
struct KeyPassphraseCommand: Command {
    var removes = false
    /// What the new one is taken from.
    var file: RawText?

    func run(_ session: Session) async throws {
        let configuration = try session.existingNode().configuration
        let path = file.map { String(decoding: session.absolute($0).bytes, as: UTF8.self) }
        let outdated = try await QuloudNode.lockOwnerKey(configuration, newPassphraseIn: path, removes: removes)
        session.output.note(
            removes
                ? "passphrase removed; anyone who can read owner.key can now read your backups"
                : "owner.key is now encrypted; the node prompts for the passphrase when it starts, unless "
                    + "[owner] passphrase_file or the systemd credential quloud.passphrase supplies it")
        guard let outdated else { return }
        session.output.warning(
            "\(outdated) still has the old passphrase; put the new one there, or the service will not start")
    }
}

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
        try await QuloudNode.lockOwnerKey(configuration, newPassphraseIn: path, removes: removes)
        session.output.note(
            removes
                ? "owner.key is no longer locked: whoever can read it can read the backups"
                : "owner.key is locked. The node asks for the passphrase when it starts, unless [owner] passphrase_file names a "
                    + "file with it")
    }
}

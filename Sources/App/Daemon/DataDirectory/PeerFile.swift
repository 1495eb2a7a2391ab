import QuloudCore
import QuloudFiles
import QuloudLinks

/// `peers`: where this node last reached the other members, and which guests it admits.
struct PeerFile: Sendable {
    private let path: String

    init(_ directory: DataDirectory) { path = directory.peers }

    /// A file that cannot be read must not keep a node from starting: the addresses come back over the relay.
    func book(_ note: (Note) -> Void) -> PeerBook {
        var known = AddressBook()
        do {
            if let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: AddressBook.sizeMax) {
                known = try AddressBook(encoded: bytes)
            }
        } catch {
            note(Note(.linkPortFailed, subject: path, "ignoring the peers' saved addresses and any guests: \(error)"))
        }
        return PeerBook(known) { try write($0) }
    }

    private func write(_ book: AddressBook) throws {
        do {
            try AtomicFile.write(book.encoded, to: Array(path.utf8), permissions: 0o600, replacing: true)
        } catch {
            throw Failure(
                .failed, "cannot write \(path): \(error)", hint: "check the disk and the folder's permissions")
        }
    }
}

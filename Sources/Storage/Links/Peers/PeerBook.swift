import QuloudRuntime
import Synchronization

/// The address book of a running node.
package final class PeerBook: Sendable {
    private let state: Mutex<(book: AddressBook, isUnsaved: Bool)>
    /// Keeps saves in order without making readers wait for the disk.
    private let saving = Mutex(())
    private let save: @Sendable (AddressBook) throws -> Void

    package init(_ book: AddressBook = AddressBook(), save: @escaping @Sendable (AddressBook) throws -> Void) {
        state = Mutex((book, false))
        self.save = save
    }

    package var value: AddressBook { state.withLock { $0.book } }

    /// Saves at once. The change holds for this process even if that fails.
    package func change(_ edit: (inout AddressBook) -> Void) throws {
        _ = changeLater(edit)
        try flush()
    }

    /// True if this is the first change since the last save, so that the caller has to see to a `flush`.
    func changeLater(_ edit: (inout AddressBook) -> Void) -> Bool {
        state.withLock { state in
            let before = state
            edit(&state.book)
            if state.book != before.book { state.isUnsaved = true }
            return state.isUnsaved && !before.isUnsaved
        }
    }

    func flush() throws {
        try saving.withLock { _ in
            let before = state.withLock { state in
                defer { state.isUnsaved = false }
                return state
            }
            if before.isUnsaved { try save(before.book) }
        }
    }
}

extension PeerBook {
    /// The addresses come back over the relay, so a damaged file stops nothing.
    package convenience init(in directory: StateDirectory) {
        var file = StateFile("peers", in: directory, remedy: "admit any guest again with `quloud friends admit`") {
            try AddressBook(encoded: $0)
        } encode: {
            $0.encoded
        }
        file.sizeMax = AddressBook.sizeMax
        self.init(file.readOrDiscard() ?? AddressBook()) { [file] in try file.write($0) }
    }
}

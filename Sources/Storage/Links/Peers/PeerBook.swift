import QuloudCore
import Synchronization

/// The address book of a running node, saved whenever it changes.
package final class PeerBook: Sendable {
    private let book: Mutex<AddressBook>
    /// Keeps saves in order without making readers wait for the disk.
    private let saving = Mutex(())
    private let save: @Sendable (AddressBook) throws -> Void

    package init(_ book: AddressBook = AddressBook(), save: @escaping @Sendable (AddressBook) throws -> Void) {
        self.book = Mutex(book)
        self.save = save
    }

    package var value: AddressBook { book.withLock { $0 } }

    /// The change holds for this process even if it cannot be saved.
    package func change(_ edit: (inout AddressBook) -> Void) throws {
        let isChanged = book.withLock { book in
            let before = book
            edit(&book)
            return book != before
        }
        if isChanged { try saving.withLock { _ in try save(value) } }
    }
}

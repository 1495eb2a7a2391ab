import QuloudCrypto
import QuloudNATS
import QuloudSQLite

/// The version of the program and of the protocol it speaks.
package enum QuloudVersion {
    package static let text = "0.1.0"
    package static let wire = "quloud/1"

    /// The libraries that it found on this machine: they are replaced without it.
    package static var libraries: [(library: String, version: String)] {
        Sodium.versions + [("sqlite", Database.libraryVersion), ("nats.c", NATSConnection.libraryVersion)]
    }
}

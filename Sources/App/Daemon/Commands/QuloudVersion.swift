import QuloudCore
import QuloudCrypto
import QuloudNATS
import QuloudSQLite
import QuloudStores

/// The version of the program, of the protocol it speaks and of its databases.
package enum QuloudVersion {
    package static let text = ProgramVersion.text
    package static let wire = "quloud/\(ProgramVersion.protocols.upperBound)"

    /// The formats that it reads of each database. It writes the last one.
    package static var databases: [(name: String, formats: [Int])] {
        [("catalog", Schema.ownerCatalog), ("index", .chunkIndex), ("logs", .logSpool), ("texts", .texts)].map {
            ($0, $1.steps.map(\.format))
        }
    }

    /// The libraries that it found on this machine: they are replaced without it.
    package static var libraries: [(library: String, version: String)] {
        Sodium.versions + [("sqlite", Database.libraryVersion), ("nats.c", NATSConnection.libraryVersion)]
    }
}

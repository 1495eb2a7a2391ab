import QuloudCore

/// The part of a backup that would be lost with an own store, or left behind in it.
package struct StrandedData: Codable, Sendable, Equatable {
    /// The set, or the folder of a backup without one; empty for event logs, databases, objects and the history.
    package var backup: String
    package var bytes: Int64
    /// Its newest snapshot needs some of it. Otherwise only older versions do.
    package var isOfNewest: Bool
}

extension [StrandedData] {
    /// "1.20 GiB of older versions in photos; 3.00 MiB of documents, including files of its newest snapshot"
    package var text: String {
        map { data in
            let size = Wording.bytes(data.bytes)
            guard !data.backup.isEmpty else { return "\(size) of other data" }
            return data.isOfNewest
                ? "\(size) of \(data.backup), including files of its newest snapshot"
                : "\(size) of older versions in \(data.backup)"
        }.joined(separator: "; ")
    }
}

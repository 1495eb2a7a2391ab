import QuloudCore
import QuloudOwner
import QuloudServices

package struct ShareReport: Codable, Sendable, Equatable {
    package var id: String
    /// Who the share is for; may be empty.
    package var recipient: String
    package var madeAt: Int64
    package var snapshot: String
    package var files: UInt64
    package var bytes: UInt64
    /// The share has its own copy of the files, so none of it can be read after it ends.
    package var isResealed: Bool

    init(_ record: ShareRecord, at moment: Timestamp) {
        (id, recipient, madeAt) = (record.id, record.name, moment.milliseconds)
        (snapshot, files, bytes) = (record.snapshot.description, record.files, record.bytes)
        isResealed = record.isResealed
    }
}

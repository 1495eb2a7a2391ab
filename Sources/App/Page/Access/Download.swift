import QuloudArchive
import QuloudServices

/// What a download link stands for.
struct Download: Sendable {
    let entries: [LookRequest]
    /// For anything but a single file.
    let format: ArchiveFormat
}

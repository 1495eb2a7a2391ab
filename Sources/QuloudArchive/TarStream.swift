import CArchive
import QuloudSystem

import var Glibc.ENOMEM

/// A tar archive as it is written, in the pax format, which knows long names and large files. Whoever writes it takes the bytes away from time
/// to time.
package final class TarStream {
    /// What to write of an entry; its content follows in `write`.
    package struct Entry {
        package enum Kind {
            case file(size: Int64)
            case directory, fifo
            case symlink(target: [UInt8])
            /// Another name of an entry that came before.
            case hardLink(to: [UInt8])
            case characterDevice(major: UInt32, minor: UInt32)
            case blockDevice(major: UInt32, minor: UInt32)
        }
        package var path: [UInt8]
        package var kind: Kind
        package var mode: UInt32 = 0
        package var user: Int64 = 0
        package var group: Int64 = 0
        /// Milliseconds since 1970-01-01 UTC.
        package var modified: Int64 = 0

        package init(path: [UInt8], kind: Kind) {
            self.path = path
            self.kind = kind
        }
    }

    private final class Output { var bytes: [UInt8] = [] }

    private let archive: OpaquePointer
    private let output = Output()

    package init() throws(Errno) {
        guard let archive = archive_write_new() else { throw Errno(ENOMEM, "make an archive") }
        self.archive = archive
        archive_write_set_format_pax_restricted(archive)
        // `output` lives as long as the archive, which is freed in `deinit`.
        let context = Unmanaged.passUnretained(output).toOpaque()
        try check(
            archive_write_open(
                archive, context, nil,
                { _, context, bytes, count in
                    guard let context else { return -1 }
                    let output = Unmanaged<Output>.fromOpaque(context).takeUnretainedValue()
                    output.bytes.append(contentsOf: UnsafeRawBufferPointer(start: bytes, count: count))
                    return count
                }, nil))
    }

    deinit { withExtendedLifetime(output) { _ = archive_write_free(archive) } }

    /// What was written since the last call.
    package func take() -> [UInt8] {
        defer { output.bytes = [] }
        return output.bytes
    }

    package func begin(_ entry: Entry) throws(Errno) {
        guard let raw = archive_entry_new() else { throw Errno(ENOMEM, "make an entry of an archive") }
        defer { archive_entry_free(raw) }
        Self.withText(entry.path) { archive_entry_set_pathname(raw, $0) }
        archive_entry_set_perm(raw, entry.mode & 0o7777)
        archive_entry_set_uid(raw, entry.user)
        archive_entry_set_gid(raw, entry.group)
        archive_entry_set_mtime(raw, Int(entry.modified / 1000), Int(entry.modified % 1000) * 1_000_000)
        archive_entry_set_size(raw, 0)
        switch entry.kind {
        case .file(let size):
            archive_entry_set_filetype(raw, UInt32(S_IFREG))
            archive_entry_set_size(raw, size)
        case .directory: archive_entry_set_filetype(raw, UInt32(S_IFDIR))
        case .fifo: archive_entry_set_filetype(raw, UInt32(S_IFIFO))
        case .symlink(let target):
            archive_entry_set_filetype(raw, UInt32(S_IFLNK))
            Self.withText(target) { archive_entry_set_symlink(raw, $0) }
        case .hardLink(let original):
            archive_entry_set_filetype(raw, UInt32(S_IFREG))
            Self.withText(original) { archive_entry_set_hardlink(raw, $0) }
        case .characterDevice(let major, let minor):
            archive_entry_set_filetype(raw, UInt32(S_IFCHR))
            archive_entry_set_rdevmajor(raw, UInt(major))
            archive_entry_set_rdevminor(raw, UInt(minor))
        case .blockDevice(let major, let minor):
            archive_entry_set_filetype(raw, UInt32(S_IFBLK))
            archive_entry_set_rdevmajor(raw, UInt(major))
            archive_entry_set_rdevminor(raw, UInt(minor))
        }
        try check(archive_write_header(archive, raw))
    }

    /// More content of the entry that began last.
    package func write(_ bytes: some Collection<UInt8>) throws(Errno) {
        let bytes = Array(bytes)
        let written = bytes.withUnsafeBytes { archive_write_data(archive, $0.baseAddress, $0.count) }
        guard written == bytes.count else { throw failure }
    }

    package func finish() throws(Errno) { try check(archive_write_close(archive)) }

    private func check(_ status: Int32) throws(Errno) { if status < ARCHIVE_WARN { throw failure } }

    private var failure: Errno { Errno(archive_errno(archive), "write the archive") }

    private static func withText(_ bytes: [UInt8], _ body: (UnsafePointer<CChar>) -> Void) {
        (bytes + [0]).withUnsafeBufferPointer { buffer in
            guard let start = buffer.baseAddress else { return }
            start.withMemoryRebound(to: CChar.self, capacity: buffer.count, body)
        }
    }
}

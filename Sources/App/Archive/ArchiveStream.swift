import CArchive
import Glibc
import QuloudCore
import QuloudOwner
import QuloudSystem

package enum ArchiveFormat: String, Decodable, Sendable {
    /// In the pax format, which keeps everything but sockets.
    case tar
    /// Opens on any desktop, but has only files, folders and symbolic links.
    case zip
}

/// An archive as it is written. Whoever writes it takes the bytes away from time to time.
final class ArchiveStream {
    private final class Output {
        var bytes: [UInt8] = []
        var isRefusing = false
    }

    let format: ArchiveFormat
    private let archive: OpaquePointer
    private let output = Output()
    /// libarchive reads names in the thread's locale. In the C locale it marks every non-ASCII name as binary.
    private let utf8 = quloud_utf8_locale()
    /// The size of the current member's content, and how much of it has been written.
    private var content: (size: Int64, written: Int64) = (0, 0)
    /// Where the current member's last data ends; only a hole follows.
    private var dataEnd: Int64 = 0

    /// GNU tar expects the data of a sparse member in whole blocks.
    private static let blockSize: Int64 = 512
    private static let zeros = [UInt8](repeating: 0, count: 1 << 20)

    init(_ format: ArchiveFormat) throws(Errno) {
        guard let archive = archive_write_new() else { throw Errno(ENOMEM, "make an archive") }
        (self.archive, self.format) = (archive, format)
        switch format {
        case .tar:
            try check(archive_write_set_format_pax(archive))
            // GNU tar warns about libarchive's own keywords for extended attributes; both read these.
            try check(archive_write_set_format_option(archive, "pax", "xattrheader", "SCHILY"))
        case .zip:
            try check(archive_write_set_format_zip(archive))
            // Some programs cannot read a streamed member that is not compressed at all.
            try check(archive_write_set_format_option(archive, "zip", "compression-level", "1"))
        }
        // Unbuffered, so that a header can be corrected once it is written.
        try check(archive_write_set_bytes_per_block(archive, 0))
        // `output` lives as long as the archive, which is freed in `deinit`.
        let context = Unmanaged.passUnretained(output).toOpaque()
        try check(
            archive_write_open(
                archive, context, nil,
                { _, context, bytes, count in
                    guard let context else { return -1 }
                    let output = Unmanaged<Output>.fromOpaque(context).takeUnretainedValue()
                    guard !output.isRefusing else { return -1 }
                    output.bytes.append(contentsOf: UnsafeRawBufferPointer(start: bytes, count: count))
                    return count
                }, nil))
    }

    deinit {
        // Freeing closes the archive, which pads an unfinished tar member to full size, in memory. After
        // `archive_write_fail` it would not close, and would lose a zip archive's compressor.
        output.isRefusing = format == .tar
        withExtendedLifetime(output) { _ = archive_write_free(archive) }
        if let utf8 { freelocale(utf8) }
    }

    /// What was written since the last call.
    func take() -> [UInt8] {
        defer { output.bytes = [] }
        return output.bytes
    }

    /// Begins a member; the content of a file follows in `write`.
    /// - Parameter link: for a hard link, the name of an earlier member.
    func begin(_ status: EntryStatus, named name: [UInt8], linkedTo link: [UInt8]?) throws(Errno) {
        try fillHole(upTo: content.size)
        guard let raw = archive_entry_new() else { throw Errno(ENOMEM, "make an entry of an archive") }
        defer { archive_entry_free(raw) }
        let previous = uselocale(utf8)
        defer { uselocale(previous) }
        let shown = format == .zip ? ZipName.path(name) : name
        Self.withText(shown) { archive_entry_set_pathname(raw, $0) }
        var names = XattrNames()
        Self.describe(status.entry.attributes, in: raw, &names)
        Self.describe(status.entry.kind, in: raw)
        content = (link == nil ? status.entry.size : 0, 0)
        archive_entry_set_size(raw, content.size)
        if let link { Self.withText(link) { archive_entry_set_hardlink(raw, $0) } }
        let blocks = status.blocks(of: Self.blockSize)
        dataEnd = min(blocks.last?.upperBound ?? 0, content.size)
        if content.size > 0, blocks != [0..<content.size] {
            for block in blocks.isEmpty ? [content.size..<content.size] : blocks {
                archive_entry_sparse_add_entry(raw, block.lowerBound, block.upperBound - block.lowerBound)
            }
        }
        try check(archive_write_finish_entry(archive))
        let start = output.bytes.count
        try check(archive_write_header(archive, raw))
        guard format == .tar else { return }
        names.restore(in: &output.bytes, records: start + Int(Self.blockSize))
    }

    /// More content of the member that began last; whatever lies between writes is a hole.
    func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) throws(Errno) {
        guard offset >= content.written else { throw Errno(EINVAL, "write the archive") }
        try fillHole(upTo: offset)
        try append(bytes)
    }

    /// Adds a member that no snapshot has.
    func add(_ text: String, named name: String) throws(Errno) {
        try beginOwn(named: name, size: Int64(text.utf8.count))
        try append(Array(text.utf8)[...])
    }

    /// Ends an archive that cannot be finished so that its reader fails: tar takes an end between two members for the
    /// proper one. A zip archive lacks its directory.
    func breakOff() throws(Errno) {
        guard format == .tar, content.written >= dataEnd else { return }
        try beginOwn(named: "quloud-archive-is-incomplete", size: 1)
    }

    private func beginOwn(named name: String, size: Int64) throws(Errno) {
        try fillHole(upTo: content.size)
        guard let raw = archive_entry_new() else { throw Errno(ENOMEM, "make an entry of an archive") }
        defer { archive_entry_free(raw) }
        (content, dataEnd) = ((size, 0), size)
        archive_entry_set_pathname(raw, name)
        archive_entry_set_mode(raw, S_IFREG | 0o644)
        archive_entry_set_size(raw, content.size)
        try check(archive_write_header(archive, raw))
    }

    /// Writes a part of a large hole, because a zip archive grows with it.
    /// - Parameter offset: where the hole ends; nil at the member's end.
    /// - Returns: false if there was none.
    func advance(towards offset: Int64?) throws(Errno) -> Bool {
        let next = content.written + 64 << 20
        guard format == .zip, next < min(offset ?? .max, content.size) else { return false }
        try fillHole(upTo: next)
        return true
    }

    func finish() throws(Errno) {
        try fillHole(upTo: content.size)
        try check(archive_write_close(archive))
    }

    /// libarchive wants the bytes of holes too, and drops them.
    private func fillHole(upTo end: Int64) throws(Errno) {
        while content.written < end { try append(Self.zeros.prefix(Int(end - content.written))) }
    }

    private func append(_ bytes: ArraySlice<UInt8>) throws(Errno) {
        let written = bytes.withUnsafeBytes { archive_write_data(archive, $0.baseAddress, $0.count) }
        guard written == bytes.count else { throw failure }
        content.written += Int64(written)
    }

    private static func describe(_ attributes: EntryAttributes, in raw: OpaquePointer, _ names: inout XattrNames) {
        archive_entry_set_perm(raw, UInt32(attributes.mode) & 0o7777)
        archive_entry_set_uid(raw, Int64(attributes.user))
        archive_entry_set_gid(raw, Int64(attributes.group))
        // Before 1970, libarchive and GNU tar read a fraction in opposite directions.
        let fraction = attributes.modifiedSeconds < 0 ? 0 : Int(attributes.modifiedNanoseconds)
        archive_entry_set_mtime(raw, Int(attributes.modifiedSeconds), fraction)
        for xattr in attributes.xattrs {
            if let list = ArchiveACL(xattr) {
                list.add(to: raw)
                continue
            }
            withText(names.standIn(for: xattr.name)) {
                archive_entry_xattr_add_entry(raw, $0, xattr.value, xattr.value.count)
            }
        }
    }

    private static func describe(_ kind: SnapshotEntry.Kind, in raw: OpaquePointer) {
        let type: mode_t
        switch kind {
        case .file: type = S_IFREG
        case .directory: type = S_IFDIR
        case .symlink(let target):
            type = S_IFLNK
            withText(target) { archive_entry_set_symlink(raw, $0) }
        case .special(.fifo): type = S_IFIFO
        case .special(.socket): type = S_IFSOCK
        case .special(.characterDevice): type = S_IFCHR
        case .special(.blockDevice): type = S_IFBLK
        }
        archive_entry_set_filetype(raw, type)
        guard case .special(let special) = kind, let number = special.number else { return }
        archive_entry_set_rdevmajor(raw, UInt(number.major))
        archive_entry_set_rdevminor(raw, UInt(number.minor))
    }

    /// A warning means that a name is not UTF-8; it is stored as bytes.
    private func check(_ status: Int32) throws(Errno) { if status < ARCHIVE_WARN { throw failure } }

    private var failure: Errno { Errno(archive_errno(archive), "write the archive") }

    private static func withText(_ bytes: [UInt8], _ body: (UnsafePointer<CChar>) -> Void) {
        (bytes + [0]).withUnsafeBufferPointer { buffer in
            guard let start = buffer.baseAddress else { return }
            start.withMemoryRebound(to: CChar.self, capacity: buffer.count, body)
        }
    }
}

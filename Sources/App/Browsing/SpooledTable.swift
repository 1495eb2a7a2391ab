import Glibc
import QuloudCore
import QuloudPresentation
import QuloudSystem

/// A table of any length. Column widths are known only after the last row, so the rows of a long table wait in a
/// temporary file that has no name.
package struct SpooledTable {
    private var layout: TableLayout
    private let folder: String
    private let memoryMax: Int
    /// A line per row, with tabs between cells, which never hold control characters.
    private var buffer: [UInt8] = []
    private var file: FileDescriptor?
    private var spooled: Int64 = 0
    private var failure: Errno?

    private static let tab = UInt8(ascii: "\t")
    private static let newline = UInt8(ascii: "\n")

    /// - Parameter folder: where the temporary file is made.
    package init(_ layout: TableLayout, in folder: String, memoryMax: Int = 8 << 20) {
        (self.layout, self.folder, self.memoryMax) = (layout, folder, memoryMax)
    }

    package mutating func add(_ row: [String]) {
        guard failure == nil else { return }
        buffer += layout.fit(row).joined(separator: "\t").utf8
        buffer.append(Self.newline)
        guard buffer.count >= memoryMax else { return }
        do throws(Errno) { try spool() } catch { failure = error }
    }

    /// Writes the titles and all rows, many lines at a time; nothing when there are no rows.
    package func write(_ take: (String) -> Void) throws(Failure) {
        do throws(Errno) {
            if let failure { throw failure }
            guard spooled > 0 || !buffer.isEmpty else { return }
            take(layout.header)
            var (offset, rest): (Int64, ArraySlice<UInt8>) = (0, [])
            while let file, offset < spooled {
                let bytes = try file.read(at: offset, count: 256 << 10)
                guard !bytes.isEmpty else { throw Errno(EIO, "read") }
                offset += Int64(bytes.count)
                rest = write(Array(rest) + bytes, take)
            }
            _ = write(buffer, take)
        } catch {
            throw Failure(
                .failed, "cannot buffer the results in \(folder): \(error.message)",
                hint: "set TMPDIR to a folder with free space, or use --json, which needs no buffer")
        }
    }

    /// Writes the whole lines in `bytes` and returns what follows them.
    private func write(_ bytes: [UInt8], _ take: (String) -> Void) -> ArraySlice<UInt8> {
        guard let end = bytes.lastIndex(of: Self.newline) else { return bytes[...] }
        var text = ""
        for line in bytes[..<end].split(separator: Self.newline) {
            let cells = line.split(separator: Self.tab, omittingEmptySubsequences: false)
            text += layout.line(cells.map { String(decoding: $0, as: UTF8.self) })
        }
        take(text)
        return bytes[(end + 1)...]
    }

    private mutating func spool() throws(Errno) {
        if file == nil {
            var name = Array((folder + "/quloud-XXXXXX").utf8CString)
            let number = mkstemp(&name)
            guard number >= 0 else { throw Errno(errno, "create") }
            unlink(name)
            file = FileDescriptor(number)
        }
        try file?.write(buffer, from: 0, count: buffer.count, at: spooled)
        spooled += Int64(buffer.count)
        buffer.removeAll(keepingCapacity: true)
    }
}

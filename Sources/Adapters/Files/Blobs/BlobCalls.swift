import QuloudSystem

/// The calls of the blob store on which durability rests; tests replace them to play a failing disk.
package struct BlobCalls: Sendable {
    package var write: @Sendable (FileDescriptor, ArraySlice<UInt8>, _ offset: Int64) throws(Errno) -> Void
    package var syncFile: @Sendable (FileDescriptor) throws(Errno) -> Void
    package var syncDirectory: @Sendable (FileDescriptor) throws(Errno) -> Void

    package static let system = BlobCalls(
        write: { (file, bytes, offset) throws(Errno) in
            guard (try? FileSystemKind(of: file))?.bypassesCacheWell == true else {
                return try file.write(bytes, from: 0, count: bytes.count, at: offset)
            }
            try file.writeUncached(bytes, at: offset)
        },
        syncFile: { (file) throws(Errno) in try file.sync() },
        syncDirectory: { (directory) throws(Errno) in try directory.sync() })
}

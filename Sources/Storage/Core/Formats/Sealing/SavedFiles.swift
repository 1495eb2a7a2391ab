import QuloudCrypto

/// The small files that an owner's settings depend on, as they are saved for a recovery. They lie in one sealed chunk
/// that the catalog head names, so a later head replaces them; the custody log could never forget a secret.
package struct SavedFiles: Sendable, Equatable {
    package struct Kind: Hashable, Sendable {
        package let code: UInt8

        package static let notification = Kind(code: 1)
        package static let bucketKey = Kind(code: 2)
        package static let databasePassword = Kind(code: 3)
        package static let excludes = Kind(code: 4)
    }

    /// Identifies a file. The text is only ever compared: it never says where to write.
    package struct Name: Hashable, Comparable, Sendable {
        package let kind: Kind
        private let text: [UInt8]

        package init(_ kind: Kind, _ text: String) { self.init(kind, bytes: Array(text.utf8)) }
        fileprivate init(_ kind: Kind, bytes: [UInt8]) { (self.kind, text) = (kind, bytes) }

        package static func < (one: Name, other: Name) -> Bool {
            one.kind == other.kind ? one.text.lexicographicallyPrecedes(other.text) : one.kind.code < other.kind.code
        }

        fileprivate func write(to writer: inout WireWriter) {
            writer.put(kind.code)
            writer.put(long: text)
        }

        /// With the flag and both lengths.
        fileprivate var entrySize: Int { 10 + text.count }
    }

    package enum Content: Sendable, Equatable {
        case bytes([UInt8])
        /// The chunk had no space for it.
        case tooLarge

        package var bytes: [UInt8]? { if case .bytes(let bytes) = self { bytes } else { nil } }
    }

    private static let version: UInt8 = 1
    private static let headerSize = 5
    /// Leaves space for the nonce and the tag.
    package static let sizeMax = SealedChunk.plainSizeMax - 64

    package private(set) var contents: [Name: Content] = [:]

    /// Where not all fit, the largest are left out, so an exclude file never displaces a token.
    package init(_ files: [Name: Content] = [:]) {
        var space = Self.sizeMax - Self.headerSize - files.keys.reduce(0) { $0 + $1.entrySize }
        let smallestFirst = files.sorted { ($0.value.bytes?.count ?? 0, $0.key) < ($1.value.bytes?.count ?? 0, $1.key) }
        for (name, content) in smallestFirst {
            let size = content.bytes?.count ?? 0
            contents[name] = size <= space ? content : .tooLarge
            space -= size
        }
    }

    package subscript(name: Name) -> Content? { contents[name] }

    /// Holds secrets: to be sealed at once.
    package var encoded: [UInt8] {
        var writer = WireWriter()
        writer.put(Self.version)
        writer.put(contents.count, as: UInt32.self)
        for (name, content) in contents.sorted(by: { $0.key < $1.key }) {
            name.write(to: &writer)
            writer.put(UInt8(content == .tooLarge ? 1 : 0))
            writer.put(long: content.bytes ?? [])
        }
        return writer.bytes
    }

    /// Takes kinds that it does not know, so that a later version can add some.
    package init(encoded: [UInt8]) throws(WireError) {
        guard encoded.count <= Self.sizeMax else { throw .outOfRange("size of the saved files") }
        var reader = WireReader(encoded)
        let version = try reader.integer(UInt8.self)
        guard version == Self.version else { throw .newerVersion(version) }
        var last: Name?
        for _ in 0..<(try reader.integer(UInt32.self)) {
            let name = Name(Kind(code: try reader.integer()), bytes: try reader.long(limit: Self.sizeMax))
            if let last, last >= name { throw .outOfRange("order of saved files") }
            let flag = try reader.integer(UInt8.self)
            let bytes = try reader.long(limit: Self.sizeMax)
            guard flag == 0 || flag == 1 && bytes.isEmpty else { throw .outOfRange("flag of a saved file") }
            contents[name] = flag == 0 ? .bytes(bytes) : .tooLarge
            last = name
        }
        try reader.finish()
    }
}

extension OwnerKeys {
    /// - Throws: `CryptoError`, or `WireError` for files that could not be read back.
    package func seal(_ files: SavedFiles) throws -> [UInt8] {
        let bytes = files.encoded
        _ = try SavedFiles(encoded: bytes)
        return try sealingFiles.seal(bytes)
    }

    /// - Throws: `CryptoError`, `WireError`.
    package func openFiles(_ sealed: [UInt8]) throws -> SavedFiles {
        try SavedFiles(encoded: sealingFiles.open(sealed))
    }
}

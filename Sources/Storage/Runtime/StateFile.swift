import FoundationEssentials
import QuloudCore
import QuloudCrypto

/// One file of a `StateDirectory`, with its format. Damage is reported wherever it is met.
package struct StateFile<Value: Sendable>: Sendable {
    package var sizeMax = 1 << 20
    /// For a file in which any change could grant more: `NAME.sum` lists the hashes that its content may have.
    package var hasChecksum = false
    /// False for a value that is damaged, but still better than none.
    package var isWhole: @Sendable (Value) -> Bool = { _ in true }

    private let directory: StateDirectory
    private let name: String
    private let remedy: String
    private let decode: @Sendable ([UInt8]) throws -> Value?
    private let encode: @Sendable (Value) throws -> [UInt8]

    /// - Parameters:
    ///   - remedy: what to do if it is damaged.
    ///   - decode: returns nil or throws if it is.
    package init(
        _ name: String, in directory: StateDirectory, remedy: String,
        decode: @escaping @Sendable ([UInt8]) throws -> Value?, encode: @escaping @Sendable (Value) throws -> [UInt8]
    ) {
        self.directory = directory
        self.name = name
        self.remedy = remedy
        self.decode = decode
        self.encode = encode
    }

    package var exists: Bool {
        do { return try directory.store.read(name, sizeMax: sizeMax) != nil } catch { return true }
    }

    /// nil if there is no such file.
    package func read() throws(Failure) -> Value? {
        do throws(Failure) {
            let value = try decoded()
            if value.map(isWhole) ?? true { directory.clear(name) } else { report(damage) }
            return value
        } catch {
            report(error)
            throw error
        }
    }

    /// For state that the node can do without: a damaged file is reported and deleted.
    package func readOrDiscard() -> Value? {
        do { return try read() } catch {
            try? write(nil)
            return nil
        }
    }

    /// - Parameter value: nil removes the file.
    package func write(_ value: Value?) throws(Failure) {
        let store = directory.store
        do {
            let bytes = try value.map(encode)
            // A crash in between leaves either content, so both are valid for that moment.
            if hasChecksum { try writeSums(of: [try? store.read(name, sizeMax: sizeMax), bytes]) }
            try store.write(bytes, as: name)
            if hasChecksum { try writeSums(of: [bytes]) }
        } catch {
            throw Failure(
                .failed, "cannot write \(store.path(of: name)): \(error)",
                hint: "check the disk and the folder's permissions")
        }
        directory.clear(name)
    }

    private var damage: Failure { Failure(.failed, "\(directory.store.path(of: name)) is damaged", hint: remedy) }

    private func report(_ failure: Failure) {
        // The directory keeps this closure, so capturing `self` would make a cycle.
        directory.report(failure, of: name) {
            [weak directory, name, remedy, decode, encode, sizeMax, hasChecksum, isWhole] in
            guard let directory else { return }
            var file = StateFile(name, in: directory, remedy: remedy, decode: decode, encode: encode)
            file.sizeMax = sizeMax
            file.hasChecksum = hasChecksum
            file.isWhole = isWhole
            _ = try? file.read()
        }
    }

    private func decoded() throws(Failure) -> Value? {
        let bytes = try contents(of: name)
        let sums = hasChecksum ? try contents(of: name + ".sum") : nil
        if let sums, !sums.split(separator: UInt8(ascii: "\n")).contains(Self.sum(of: bytes)[...]) { throw damage }
        guard let bytes else { return nil }
        guard let value = try? decode(bytes) else { throw damage }
        // Earlier releases wrote no checksum. If this fails, the next write adds it.
        if hasChecksum, sums == nil { try? writeSums(of: [bytes]) }
        return value
    }

    private func contents(of name: String) throws(Failure) -> [UInt8]? {
        do { return try directory.store.read(name, sizeMax: sizeMax) } catch {
            throw Failure(
                .failed, "cannot read \(directory.store.path(of: name)): \(error)",
                hint: "check the disk and the file's owner; if it is damaged, \(remedy)")
        }
    }

    private func writeSums(of contents: [[UInt8]?]) throws {
        try directory.store.write(contents.flatMap { Self.sum(of: $0) + [UInt8(ascii: "\n")] }, as: name + ".sum")
    }

    private static func sum(of bytes: [UInt8]?) -> [UInt8] { Array((bytes.map { SHA256.hash($0).hex } ?? "none").utf8) }
}

extension StateFile {
    /// A file of JSON in the shape of `Stored`.
    package init<Stored: Codable & SendableMetatype>(
        json name: String, in directory: StateDirectory, remedy: String,
        decode: @escaping @Sendable (Stored) throws -> Value?, encode: @escaping @Sendable (Value) -> Stored
    ) {
        self.init(name, in: directory, remedy: remedy) {
            try decode(try JSONDecoder().decode(Stored.self, from: Data($0)))
        } encode: {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
            return Array(try encoder.encode(encode($0))) + [UInt8(ascii: "\n")]
        }
        sizeMax = 64 << 20
    }

    package init(json name: String, in directory: StateDirectory, remedy: String) where Value: Codable {
        self.init(json: name, in: directory, remedy: remedy, decode: { (value: Value) in value }, encode: { $0 })
    }

    /// A file with one line for each entry, whose fields are separated by spaces.
    package init<Key: Comparable, Entry>(
        lines name: String, in directory: StateDirectory, remedy: String,
        decode: @escaping @Sendable ([String]) -> (Key, Entry)?, encode: @escaping @Sendable (Key, Entry) -> String
    ) where Value == [Key: Entry] {
        self.init(name, in: directory, remedy: remedy) { bytes in
            var entries: Value = [:]
            for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") {
                let fields = line.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
                guard let (key, entry) = decode(fields) else { return nil }
                entries[key] = entry
            }
            return entries
        } encode: { entries in
            entries.sorted { $0.key < $1.key }.flatMap { (encode($0.key, $0.value) + "\n").utf8 }
        }
    }
}

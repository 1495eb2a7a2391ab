import QuloudCore
import QuloudCrypto

/// The program that computes with BFV. It keeps no state.
package protocol BFVEngine: Sendable {
    /// Sends one `EngineFrame`, and returns all that the engine writes.
    func exchange(_ request: [UInt8]) async throws(RoomError) -> [UInt8]
}

/// The engine's requests, with types.
package struct BFV: Sendable {
    package struct Plaintext: Sendable {
        /// Bits of noise budget. At zero, the slots are garbage.
        package let budget: Int
        package let slots: [Int]
    }

    private let engine: any BFVEngine

    package init(_ engine: any BFVEngine) { self.engine = engine }

    /// Engines with the same digest compute the same bits.
    package func selfTest() async throws(RoomError) -> (digest: Bytes32, version: String) {
        let fields = try await run("selftest", [], expecting: 2)
        guard let digest = Bytes32(fields[0]) else { throw Self.garbled }
        return (digest, String(decoding: fields[1], as: UTF8.self).plain(sizeMax: 100))
    }

    /// Throws unless a peer's engine computes what this one does.
    func require(_ digest: Bytes32) async throws(RoomError) {
        let own = try await selfTest()
        try RoomError.require(
            own.digest == digest, .engineMismatch, .nobody, "its engine, \(own.version), computes other bits than yours"
        )
    }

    package func keys(_ parameters: BFVParameters) async throws(RoomError) -> BFVKeys {
        let fields = try await run("keys", [Array(parameters.name.utf8)], expecting: 3).map(Blob.init)
        var keys = BFVKeys(parameters: parameters, secret: fields[0], key: fields[1], relinearisation: fields[2])
        keys.sample = try await encrypt([PublishedKey.sampleSlots(for: keys.key)], with: keys)[0]
        return keys
    }

    /// Tables use the secret key, which halves the size of a ciphertext.
    package func encrypt(_ plaintexts: [[Int]], with keys: BFVKeys) async throws(RoomError) -> [Blob] {
        let head = [Array(keys.parameters.name.utf8), keys.parameters == .pin ? keys.key.bytes : keys.secret.bytes]
        return try await run("encrypt", head + plaintexts.map(EngineFrame.field), expecting: plaintexts.count)
            .map(Blob.init)
    }

    /// Nothing that depends on the result may reach the maker of a ciphertext: one crafted one reveals the secret key.
    package func decrypt(_ ciphertexts: [Blob], with keys: BFVKeys) async throws(RoomError) -> [Plaintext] {
        let request = [Array(keys.parameters.name.utf8), keys.secret.bytes] + ciphertexts.map(\.bytes)
        return try await run("decrypt", request, expecting: ciphertexts.count).map { field throws(RoomError) in
            guard let numbers = try? EngineFrame.numbers(in: field), numbers.count == keys.parameters.slots + 1 else {
                throw Self.garbled
            }
            return Plaintext(budget: numbers[0], slots: Array(numbers.dropFirst()))
        }
    }

    package func challenge(_ challenge: PINChallenge, on pin: Blob, under key: Blob) async throws(RoomError) -> Blob {
        let numbers = [[challenge.factor], challenge.offsets].map(EngineFrame.field)
        return Blob(
            try await run("challenge", [key.bytes, pin.bytes] + numbers + [challenge.randomness], expecting: 1)[0])
    }

    /// - Parameter block: a ciphertext for each category, then the amounts.
    package func evaluate(_ query: [Blob], on block: [Blob], relinearisation: [UInt8]) async throws(RoomError) -> Blob {
        Blob(try await run("evaluate", [relinearisation] + (query + block).map(\.bytes), expecting: 1)[0])
    }

    /// The first rows of a CSV file, and why the next one cannot be read.
    package func rows(of text: [UInt8], delimiter: UInt8, limit: Int) async throws(RoomError) -> CSVRows {
        let fields = try await run("csv", [text, [delimiter], EngineFrame.field(of: [limit])], expecting: nil)
        guard let problem = fields.first else { throw Self.garbled }
        let rows = try fields.dropFirst().map { row throws(RoomError) in
            guard let cells = try? EngineFrame.decode(row) else { throw Self.garbled }
            return cells.map { String(decoding: $0, as: UTF8.self) }
        }
        return CSVRows(rows, problem: problem.isEmpty ? nil : String(decoding: problem, as: UTF8.self))
    }

    private static let garbled = RoomError(.engineFailed, .local, "the BFV engine's answer cannot be read")

    private func run(_ name: String, _ fields: [[UInt8]], expecting count: Int?) async throws(RoomError) -> [[UInt8]] {
        let bytes = try await engine.exchange(EngineFrame.encode([Array(name.utf8)] + fields))
        guard let answer = try? EngineFrame.decode(bytes) else { throw Self.garbled }
        if answer.count == 2, answer[0] == Array("error".utf8) {
            let reason = String(decoding: answer[1], as: UTF8.self)
            throw RoomError(.engineFailed, .local, "the BFV engine's \(name) failed: \(reason)")
        }
        guard answer.first == Array("ok".utf8), count.map({ $0 == answer.count - 1 }) ?? true else {
            throw Self.garbled
        }
        return Array(answer.dropFirst())
    }
}

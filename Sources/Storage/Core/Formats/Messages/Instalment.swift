/// Store requests for one holder that travel as one message, and are made durable together: `instalment`.
///
/// Each request keeps its own proof, so the holder can show it to another holder to get that one chunk.
package struct Instalment: Sendable, Equatable {
    package static let requestsMax = 64
    private static let requestSizeMax = 4096

    /// Signed store requests.
    package let requests: [[UInt8]]

    /// - Parameter requests: at most `requestsMax`.
    package init(_ requests: [[UInt8]]) { self.requests = requests }

    package var encoded: [UInt8] {
        var writer = WireWriter(.instalment, capacity: 8 + requests.reduce(0) { $0 + 4 + $1.count })
        writer.put(requests.count, as: UInt8.self, atMost: Self.requestsMax)
        for request in requests { writer.put(long: request, atMost: Self.requestSizeMax) }
        return writer.bytes
    }

    /// What a holder's queue delivered. A single store request is an instalment of one. No request is checked.
    package init(delivered bytes: [UInt8]) throws(MessageError) {
        guard var reader = try? WireReader(bytes, expecting: .instalment) else {
            self.init([bytes])
            return
        }
        do {
            let count = Int(try reader.integer(UInt8.self))
            guard (1...Self.requestsMax).contains(count) else { throw MessageError.oversized }
            var requests: [[UInt8]] = []
            for _ in 0..<count { requests.append(try reader.long(limit: Self.requestSizeMax)) }
            try reader.finish()
            self.init(requests)
        } catch { throw MessageError(error) }
    }

    /// The requests in a delivery that can be parsed, each with its bytes. Their proofs are not checked.
    package static func unverified(_ bytes: [UInt8]) -> [(request: StoreRequest, bytes: [UInt8])] {
        let requests = (try? Instalment(delivered: bytes).requests) ?? []
        return requests.compactMap { bytes in (try? StoreRequest.unverified(bytes)).map { ($0, bytes) } }
    }
}

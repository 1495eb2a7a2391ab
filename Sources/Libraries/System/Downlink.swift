import Synchronization

/// Counts the bytes that reach this process from links, brokers and stores, before their chunks are complete.
package enum Downlink {
    private static let received = Atomic(0)

    package static var receivedBytes: Int { received.load(ordering: .relaxed) }

    package static func count(_ bytes: Int) { received.wrappingAdd(bytes, ordering: .relaxed) }
}

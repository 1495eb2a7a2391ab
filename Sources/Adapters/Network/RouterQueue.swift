import Dispatch

/// The one thread for miniupnpc's blocking calls.
///
/// The calls run in order, so a stopped node's removal of a mapping cannot overtake the reloaded node's request for it.
enum RouterQueue {
    private static let queue = DispatchQueue(label: "quloud.upnp")
    private static let timer = DispatchQueue(label: "quloud.upnp.timeout")
    /// The library times out each read, but a router that trickles bytes could hold a call for ever.
    private static let timeoutSeconds = 60.0

    /// Returns at once when the task is cancelled. A call that has begun then ends by itself, and its result is lost.
    static func run<Value: Sendable>(
        _ body: @escaping @Sendable () throws(PortMappingError) -> Value
    ) async throws(PortMappingError) -> Value {
        guard !Task.isCancelled else { throw .cancelled }
        let (results, continuation) = AsyncStream.makeStream(of: Result<Value, PortMappingError>.self)
        let work = DispatchWorkItem {
            let result = Result { () throws(PortMappingError) -> Value in try body() }
            continuation.yield(result)
        }
        defer { work.cancel() }
        queue.async(execute: work)
        timer.asyncAfter(deadline: .now() + timeoutSeconds) { _ = continuation.yield(.failure(.silent)) }
        for await result in results { return try result.get() }
        throw .cancelled
    }

    /// Runs `body` without waiting for it.
    static func post(_ body: @escaping @Sendable () -> Void) { queue.async(execute: body) }
}

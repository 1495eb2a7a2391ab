import QuloudRuntime
import Synchronization

package final class InMemoryStateStore: StateStore {
    private struct PowerOff: Error {}

    private let state = Mutex<(files: [String: [UInt8]], writes: Int, writesLeft: Int?)>(([:], 0, nil))

    package init() {}

    package var writes: Int { state.withLock(\.writes) }

    /// Every write after this many fails, as after a power cut; nil lets all succeed again.
    package func fail(after writes: Int?) { state.withLock { $0.writesLeft = writes } }

    package func path(of name: String) -> String { "/data/\(name)" }

    package func read(_ name: String, sizeMax: Int) -> [UInt8]? { state.withLock { $0.files[name] } }

    package func write(_ bytes: [UInt8]?, as name: String) throws {
        try state.withLock { state in
            guard state.writesLeft != 0 else { throw PowerOff() }
            state.writes += 1
            state.writesLeft? -= 1
            state.files[name] = bytes
        }
    }
}

import QuloudCore
import QuloudRuntime
import Synchronization

/// Whether this node is leaving: then it takes nothing new, tells owners so, and lets go of whatever they have elsewhere.
package final class Departure: Sendable {
    private let state: Mutex<Timestamp?>
    private let file: StateFile<Timestamp>?

    /// - Parameter directory: nil keeps nothing.
    package init(in directory: StateDirectory? = nil) {
        file = directory?.departure
        let end: Timestamp?
        do { end = try file?.read() } catch { end = StateDirectory.unknownDeparture }
        state = Mutex(end)
    }

    /// When the node would like to be empty; `nil` while it stays.
    package var end: Timestamp? { state.withLock { $0 } }

    /// - Parameter end: `nil` to stay after all.
    package func set(_ end: Timestamp?) throws {
        try file?.write(end)
        state.withLock { $0 = end }
    }
}

extension StateDirectory {
    /// A damaged file still says that the node is leaving.
    fileprivate static let unknownDeparture = Timestamp(milliseconds: 1)

    /// The time in milliseconds at which the holder is to be empty.
    fileprivate var departure: StateFile<Timestamp> {
        StateFile("leaving", in: self, remedy: "run `quloud node drain` again, or `quloud node drain --cancel`") {
            Int64(String(decoding: $0.dropLast(), as: UTF8.self)).map(Timestamp.init(milliseconds:))
        } encode: {
            Array("\($0.milliseconds)\n".utf8)
        }
    }
}

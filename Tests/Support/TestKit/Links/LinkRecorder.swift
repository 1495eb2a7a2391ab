package import QuloudCore
import Synchronization

/// Starts a link, keeps it alive, and records what its handlers get.
package final class LinkRecorder: Sendable {
    package struct Record: Sendable {
        package var frames: [LinkFrame] = []
        package var durations: [Duration] = []
        package var endings: [LinkError] = []
        /// A frame came after `closed`.
        package var hasLateFrame = false
    }

    /// Apart from the recorder, so that the link's handlers do not hold the link.
    private final class Log: Sendable {
        let record = Mutex(Record())
        let bell = Bell()
    }

    package let link: any Link
    private let log: Log

    package init(_ link: any Link) {
        let log = Log()
        self.link = link
        self.log = log
        link.start(
            receive: { frame, took in
                log.record.withLock { record in
                    record.frames.append(frame)
                    record.durations.append(took)
                    if !record.endings.isEmpty { record.hasLateFrame = true }
                }
                log.bell.ring()
            },
            closed: { error in
                log.record.withLock { $0.endings.append(error) }
                log.bell.ring()
            })
    }

    /// Shares no storage with the log: the thread sanitizer takes a later append to shared storage for a race.
    package var record: Record {
        log.record.withLock { log in
            Record(
                frames: log.frames.map { $0 }, durations: log.durations.map { $0 }, endings: log.endings.map { $0 },
                hasLateFrame: log.hasLateFrame)
        }
    }

    /// Waits for at least `count` frames, and returns all so far. Throws why the link ended, if it ends before.
    package func frames(_ count: Int) async throws -> [LinkFrame] {
        while true {
            let seen = log.bell.rings
            let current = record
            if current.frames.count >= count { return current.frames }
            if let ending = current.endings.first { throw ending }
            try Task.checkCancellation()
            await log.bell.wait(after: seen)
        }
    }

    /// Waits until the link has ended.
    package func ending() async throws -> LinkError {
        while true {
            let seen = log.bell.rings
            if let ending = record.endings.first { return ending }
            try Task.checkCancellation()
            await log.bell.wait(after: seen)
        }
    }
}

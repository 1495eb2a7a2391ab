import CSystem
import Glibc

/// How far this process lets others go first. All of its threads, and those that they start.
package enum ProcessPriority {
    /// Of the disk, as `ioprio_set(2)` has them.
    package enum Disk: Int32, Sendable {
        case normal = 0
        /// The last of those who share it.
        case low = 0x4007
        /// Only when nobody else wants it.
        case idle = 0x6000
    }

    /// libdispatch sets the priority of its threads back, and where it may not, writes a line to the system's log for each of them. To be
    /// called before there are other threads.
    package static func silenceDispatch() { setenv("LIBDISPATCH_LOG", "NO", 0) }

    package static var nice: Int { Int(getpriority(Int32(PRIO_PROCESS.rawValue), id_t(getpid()))) }

    /// What the system does not permit stays as it is.
    package static func set(nice: Int, disk: Disk) {
        guard let threads = try? FileDescriptor.open(Array("/proc/self/task".utf8), O_RDONLY | O_DIRECTORY),
            let names = try? threads.listedNames().names
        else { return }
        for name in names {
            guard let thread = Int32(String(decoding: name.bytes, as: UTF8.self)) else { continue }
            quloud_yield(thread, Int32(clamping: nice), disk.rawValue)
        }
    }
}

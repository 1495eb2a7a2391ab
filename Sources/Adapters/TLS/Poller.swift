import CSSL
import Glibc
import QuloudCore
import QuloudSystem

/// What a thread waits for on a socket, or what the socket is ready for.
struct Readiness: Sendable {
    var read = false
    var write = false
}

/// Lets one thread wait for sockets, and other threads interrupt the wait.
final class Poller: Sendable {
    private let event: FileDescriptor

    init() throws(Errno) {
        let number = quloud_tls_eventfd()
        guard number >= 0 else { throw Errno(errno, "create an eventfd") }
        event = FileDescriptor(number)
    }

    /// Ends the current wait, or the next one.
    func wake() {
        defer { withExtendedLifetime(event) {} }
        var one: UInt64 = 1
        // Fails only if the counter is full, which wakes the thread as well.
        _ = Glibc.write(event.number, &one, MemoryLayout<UInt64>.size)
    }

    /// Returns what each socket is ready for, which may be nothing. A broken socket is ready for everything, so that
    /// the next call on it reports the error.
    func wait(
        for sockets: [(TCPSocket, Readiness)], until deadline: ContinuousClock.Instant?
    ) throws(Errno) -> [Readiness] {
        defer { withExtendedLifetime(event) {} }
        var items = [pollfd(fd: event.number, events: Int16(POLLIN), revents: 0)]
        for (socket, wanted) in sockets {
            let events: Int32 = (wanted.read ? POLLIN : 0) | (wanted.write ? POLLOUT : 0)
            // poll reports a hang-up even without events, but ignores a negative descriptor.
            items.append(pollfd(fd: events == 0 ? -1 : socket.number, events: Int16(events), revents: 0))
        }
        var timeout: Int32 = -1
        if let deadline {
            let left: Duration = deadline - ContinuousClock.now
            timeout = Int32(clamping: max(0, left.wholeMilliseconds + 1))
        }
        let count = nfds_t(items.count)
        guard poll(&items, count, timeout) >= 0 || errno == EINTR else { throw Errno(errno, "poll") }
        if items[0].revents != 0 {
            var wakes: UInt64 = 0
            _ = Glibc.read(event.number, &wakes, MemoryLayout<UInt64>.size)
        }
        return items.dropFirst().map { Self.readiness(Int32($0.revents)) }
    }

    private static func readiness(_ events: Int32) -> Readiness {
        let isBroken = events & ~(POLLIN | POLLOUT) != 0
        return Readiness(read: isBroken || events & POLLIN != 0, write: isBroken || events & POLLOUT != 0)
    }
}

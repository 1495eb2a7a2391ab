import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// Standard output, for results: a command whose result was lost must not end as if all were well.
enum ResultStream {
    private static let loss = Mutex<Errno?>(nil)

    static func write(_ text: String) {
        do throws(Errno) {
            try StandardStream.output.write(Array(text.utf8))
        } catch {
            // Whoever stops reading, as `head` does, has all that it wants.
            if error.code != EPIPE { loss.withLock { $0 = $0 ?? error } }
        }
    }

    static func requireWhole() throws(Failure) {
        guard let error = loss.withLock({ $0 }) else { return }
        throw Failure(
            .failed, "the command succeeded, but could not write all of its output: \(error.message)",
            hint: "free some space at the destination, or redirect the output elsewhere")
    }
}

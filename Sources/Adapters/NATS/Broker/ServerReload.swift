import Glibc
import QuloudSystem

/// Has a running server read its configuration again. Only its log tells when it has done so.
enum ServerReload: Equatable {
    case done
    case rejected
    case unconfirmed

    /// A joining node waits for 20 seconds, and its reload may queue behind another.
    private static let patience: Duration = .seconds(8)

    static func run(_ server: any ServerProcess, log: String) async -> ServerReload {
        let descriptor = open(log, O_RDONLY | O_CLOEXEC)
        defer { if descriptor >= 0 { close(descriptor) } }
        let isReadable = descriptor >= 0 && lseek(descriptor, 0, Int32(SEEK_END)) >= 0
        server.signal(SIGHUP)
        let deadline = ContinuousClock.now + patience
        var (buffer, recent) = ([UInt8](repeating: 0, count: 16 << 10), [UInt8]())
        while isReadable, ContinuousClock.now < deadline {
            // The next server reads the same file.
            guard server.exit == nil else { return .done }
            let count = read(descriptor, &buffer, buffer.count)
            guard count > 0 else {
                guard (try? await Task.sleep(for: .milliseconds(5))) != nil else { break }
                continue
            }
            // A line may straddle two reads.
            recent = Array(recent.suffix(100) + buffer[..<count])
            let text = String(decoding: recent, as: UTF8.self)
            if text.contains("[INF] Reloaded server configuration") { return .done }
            if text.contains("[ERR] Failed to reload server configuration") { return .rejected }
        }
        return .unconfirmed
    }
}

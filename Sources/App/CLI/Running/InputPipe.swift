import Dispatch
import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// Hands standard input on to the node, through a FIFO that nobody else can open.
final class InputPipe: Sendable {
    let path: RawText
    private let pumping = DispatchQueue(label: "quloud.input")
    private let problem = Mutex<Failure?>(nil)

    /// Why the input broke off. It is known before the node sees the break.
    var failure: Failure? { problem.withLock { $0 } }

    /// - Parameter directory: the node's own, which it can read whatever user it runs as.
    init(in directory: String) throws(Failure) {
        let path = "\(directory)/input-\(getpid())"
        self.path = RawText(path)
        unlink(path)
        var owner = stat()
        // Root may call a node that runs as somebody else.
        guard mkfifo(path, 0o600) == 0, stat(directory, &owner) == 0, lchown(path, owner.st_uid, owner.st_gid) == 0
        else {
            throw Failure(
                .failed, "cannot create the pipe \(path): \(Errno(errno, "make").message)",
                hint: "run this command as the same user as the daemon")
        }
    }

    deinit { unlink(path.text) }

    /// Begins to write once the node reads.
    /// - Parameter producer: writes the input, which is complete only if it succeeds.
    func start(from producer: InputProducer?) {
        pumping.async { [weak self, path] in
            // The node notices when nothing arrives.
            guard let output = try? FileDescriptor.open(path.bytes, O_WRONLY) else { return }
            defer { withExtendedLifetime(output) {} }
            var failure: Failure?
            do throws(Errno) {
                try Pipe.send(FileDescriptor(dup(STDIN_FILENO)), through: output) {
                    failure = producer.flatMap(Self.failure(of:))
                    return failure == nil
                }
            } catch {
                // A node that stopped reading reports its own reason.
                guard error.code != EPIPE else { return }
                failure = Failure(
                    .failed, "no snapshot was made: cannot read standard input: \(error.message)",
                    hint: "redirect standard input from a file or a pipe")
            }
            self?.problem.withLock { $0 = failure }
        }
    }

    private static func failure(of producer: InputProducer) -> Failure? {
        let reason: String
        do throws(Errno) {
            let exit = try producer.wait()
            guard exit != .code(0) else { return nil }
            reason = "the command \(exit.summary)"
        } catch {
            reason = "the exit status of the command is unknown: \(error.message)"
        }
        return Failure(.failed, "no snapshot was made: \(reason)", hint: "fix the command and run the backup again")
    }
}

import Glibc

/// A thread for work that blocks for long, and so fits neither Swift's pool nor a `BlockingPool`.
package enum SystemThread {
    private final class Job: Sendable {
        let body: @Sendable () -> Void
        init(_ body: @escaping @Sendable () -> Void) { self.body = body }
    }

    package static func start(_ body: @escaping @Sendable () -> Void) throws(Errno) {
        var thread = pthread_t()
        let job = Unmanaged.passRetained(Job(body)).toOpaque()
        let code = pthread_create(
            &thread, nil,
            { pointer in
                if let pointer { Unmanaged<Job>.fromOpaque(pointer).takeRetainedValue().body() }
                return nil
            }, job)
        guard code == 0 else {
            Unmanaged<Job>.fromOpaque(job).release()
            throw Errno(code, "start a thread")
        }
        pthread_detach(thread)
    }
}

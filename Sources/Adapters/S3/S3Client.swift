import QuloudCore
import QuloudSystem
import Synchronization

/// Operations on the objects below one prefix. Each is idempotent, and is retried after a transient fault.
///
/// A failure is `.absent`, which says nothing about any blob. The exceptions are an object that is too large, a write
/// to a full bucket, and a range that gets a server error, breaks off or is archived, which may be about that object
/// alone.
package final class S3Client: Sendable {
    package let settings: S3Settings
    /// Requests at a time. Reads have as many again, so that a restore does not wait behind uploads.
    static let width = 8
    /// The largest object that is read whole.
    package static let objectMax = 1 << 20
    /// Each blob of a damaged pack fails by itself, and the longer pauses would add up to a store that seems to hang.
    private static let cutsMax = 3
    /// How often an upload that stands still is begun again early, each time after twice as long.
    private static let stallsMax = 3
    private let reading = BlockingPool(label: "quloud.s3.read", width: width)
    private let writing = BlockingPool(label: "quloud.s3.write", width: width)
    private let idle = Mutex<[S3Connection]>([])
    private let credentials = Mutex<S3Credentials?>(nil)
    private let closed = Flag()
    private let versioned = Flag()
    private let needsSignedPayloads = Flag()
    /// An upload has succeeded after standing still, as behind a proxy that takes it whole and passes it on slowly.
    private let confirmsLate = Flag()
    /// For a view of the past: the version of each key, and the keys in order.
    let pinned = Mutex<(versions: [String: String], keys: [String])?>(nil)
    /// Of a service that does not list in order: all keys, as of the last listing that began at the start.
    let sortedKeys = Mutex<[String]?>(nil)
    let time: any TimeSource
    let responsiveness: Responsiveness

    package init(_ settings: S3Settings, time: any TimeSource) {
        (self.settings, self.time) = (settings, time)
        responsiveness = Responsiveness(of: settings.address.description, time: time)
    }

    /// Sets the key for all further requests. None is sent without one.
    package func use(_ new: S3Credentials) { credentials.withLock { $0 = new } }

    /// Whether a response has shown that the bucket keeps old versions.
    package var hasSeenVersions: Bool { versioned.isRaised }

    /// Fails running requests within a second, and all later ones.
    package func close() { closed.raise() }

    /// Nil only if the service says `NoSuchKey`: a missing bucket and a confused proxy also answer 404.
    package func get(_ key: String) async throws(BlobStoreError) -> [UInt8]? {
        guard let request = reading(key, responseMax: Self.objectMax) else { return nil }
        return try await send(request, to: "read") { response -> [UInt8]?? in
            if Self.isNoSuchKey(response) { return .some(nil) }
            return response.status == 200 && response.hasETag && response.isDelimited ? .some(response.body) : .none
        }
    }

    /// Up to `count` bytes of an object. Nil as for the whole.
    package func get(_ key: String, at offset: Int64, count: Int) async throws(BlobStoreError) -> S3Part? {
        guard var request = reading(key, responseMax: max(count, Self.objectMax)) else { return nil }
        request.headers["range"] = "bytes=\(offset)-\(offset + Int64(max(count, 1)) - 1)"
        return try await send(request, to: "read") { response -> S3Part?? in
            if Self.isNoSuchKey(response) { return .some(nil) }
            return S3Part(response, at: offset, count: count).map { .some($0) }
        }
    }

    /// Returns only once the service has confirmed the whole object.
    package func put(_ key: String, _ bytes: [UInt8]) async throws(BlobStoreError) {
        var request = S3Request(method: "PUT", key: key, body: bytes)
        if settings.lockFor > .zero { request.lock(until: time.now.advanced(by: settings.lockFor * 2)) }
        try await confirm(request, to: "write") {
            $0.status == 200 && $0.hasETag && S3Document($0.body)?["Error"].first == nil
        }
    }

    package func delete(_ key: String) async throws(BlobStoreError) {
        try await confirm(S3Request(method: "DELETE", key: key), to: "delete") {
            $0.status == 204 || $0.status == 200 && $0.body.isEmpty || Self.isNoSuchKey($0)
        }
    }

    /// A copy can fail after its status of 200 was sent, so only the body confirms it.
    func copy(_ key: String, to target: String) async throws(BlobStoreError) {
        let source = S3Request(method: "GET", key: key).target(in: settings.address)
        let request = S3Request(method: "PUT", key: target, headers: ["x-amz-copy-source": source])
        try await confirm(request, to: "write") {
            $0.status == 200 && S3Document($0.body)?["CopyObjectResult/ETag"].first != nil
        }
    }

    /// Nil if a view of the past has no such key.
    private func reading(_ key: String, responseMax: Int) -> S3Request? {
        var request = S3Request(method: "GET", key: key, responseMax: responseMax)
        guard let version = pinned.withLock({ $0.map { $0.versions[key] } }) else { return request }
        request.query["versionId"] = version
        return version == nil ? nil : request
    }

    private static func isNoSuchKey(_ response: S3Response) -> Bool {
        response.status == 404 && S3Document(response.body)?["Error/Code"] == ["NoSuchKey"]
    }

    private func confirm(
        _ request: S3Request, to verb: String, by isDone: (S3Response) -> Bool
    ) async throws(BlobStoreError) {
        _ = try await send(request, to: verb) { isDone($0) ? true : nil }
    }

    /// - Parameter accept: nil for a response that is not a success.
    func send<Value>(
        _ request: S3Request, to verb: String, accept: (S3Response) -> Value?
    ) async throws(BlobStoreError) -> Value {
        let failed = "cannot \(verb) \(settings.address)\(request.key.map { "/" + $0 } ?? "")"
        guard let credentials = credentials.withLock({ $0 }) else {
            throw BlobStoreError(.absent, "\(failed): no credentials were read", cause: .refused)
        }
        let start = time.uptime
        var attempt = 0
        var request = request
        // A service computes MD5 anyway, and SHA-256 of a pack would cost both sides more than all the rest.
        let isPack = request.body.count > Self.objectMax
        request.hasUnsignedPayload = isPack && !needsSignedPayloads.isRaised
        while true {
            attempt += 1
            let fault: S3Fault
            var retryAfter: Duration?
            var message: String?

            switch await exchangeDespiteStalls(request, credentials) {
            case .success(let response):
                if response.version != nil { versioned.raise() }
                if let value = accept(response) {
                    responsiveness.noteAnswer()
                    if isPack, !request.hasUnsignedPayload { needsSignedPayloads.raise() }
                    return value
                }
                message = S3Fault.message(of: response, hiding: credentials)
                (fault, retryAfter) = (S3Fault(response, hiding: credentials), response.retryAfter)
                if !fault.isBusy { responsiveness.noteAnswer() }
                if request.method == "PUT", S3Fault.isFull(response) {
                    let quote = message.map { " (\"\($0)\")" } ?? ""
                    let remedy = "raise its quota, or \(settings.terms.whenFull)"
                    throw BlobStoreError(
                        .full, "\(failed): HTTP \(response.status)\(quote); the bucket is full; \(remedy)")
                }
            case .failure(let error): fault = error
            }
            // A bucket's policy may deny unsigned payloads, and the service may say so by hanging up.
            if request.hasUnsignedPayload, !fault.isTransient || attempt > 1 {
                request.hasUnsignedPayload = false
                continue
            }
            var explanation = fault.explanation(of: request.method, in: settings.terms, quoting: message)
            if fault.mayBeOfProxy { explanation += WebProxy.remark(for: settings.endpoint.description) }
            let pause =
                fault.isBusy && settings.busyFor > .zero
                ? responsiveness.pause(
                    within: settings.busyFor, attempt: attempt, start: start, retryAfter: retryAfter, explanation)
                : settings.pause(
                    afterAttempt: attempt, elapsed: time.uptime - start, retryAfter: retryAfter,
                    draw: .random(in: 0..<1))
            let isHopeless = fault == .cutShort && request.headers["range"] != nil && attempt >= Self.cutsMax
            guard fault.isTransient, !isHopeless, let pause, (try? await time.sleep(for: pause)) != nil else {
                let isOfObject = fault.mayBeOfObject && request.headers["range"] != nil
                let kind: BlobStoreError.Kind = fault == .tooLarge ? .tooLarge : isOfObject ? .failed : .absent
                throw BlobStoreError(
                    kind, "\(failed): \(explanation)", cause: fault.cause, isArchived: fault.isArchived,
                    remedy: fault.hint)
            }
        }
    }

    /// A connection that has hung says nothing about the service, so it counts as no attempt and has no deadline.
    private func exchangeDespiteStalls(_ request: S3Request, _ credentials: S3Credentials) async
        -> Result<S3Response, S3Fault>
    {
        guard request.body.count >= Uplink.largeWrite else { return await exchange(request, credentials, stall: nil) }
        let first = Duration.seconds(settings.stallSeconds)
        var stalls = 0
        while true {
            let isPatient = stalls >= Self.stallsMax || confirmsLate.isRaised
            let stall = UploadStall(limit: isPatient ? nil : first * (1 << stalls))
            let result = await exchange(request, credentials, stall: stall)
            if (try? result.get())?.status == 200, stall.longest >= first { confirmsLate.raise() }
            guard case .failure(.cancelled) = result, stall.hasExpired else { return result }
            stalls += 1
        }
    }

    private func exchange(_ request: S3Request, _ credentials: S3Credentials, stall: UploadStall?) async -> Result<
        S3Response, S3Fault
    > {
        let cancelled = Flag()
        return await withTaskCancellationHandler {
            await (request.method == "GET" ? reading : writing).run { [self] in
                let connection = idle.withLock { $0.popLast() } ?? S3Connection()
                let start = time.uptime
                let result = connection.send(request, settings, credentials, stall: stall) {
                    self.responsiveness.noteWaiting(since: start)
                    return cancelled.isRaised || self.closed.isRaised
                }
                // Behind a load balancer, a new connection may reach a server that works.
                if (try? result.get())?.status ?? 0 < 500 { idle.withLock { $0.append(connection) } }
                return result
            }
        } onCancel: {
            cancelled.raise()
        }
    }
}

final class Flag: Sendable {
    private let value = Atomic(false)

    var isRaised: Bool { value.load(ordering: .relaxed) }
    func raise() { value.store(true, ordering: .relaxed) }
}

import QuloudCore

/// Finds out what a bucket does with objects. What the service will not show is unknown, and neither there nor absent.
extension S3Client {
    private static let probe = (key: "probe", content: Array("quloud probe\n".utf8))

    func traits() async throws(BlobStoreError) -> BucketTraits {
        var traits = BucketTraits()
        if let version = try await writeAndDeleteProbe() { try await tryDestroying(version, noting: &traits) }
        let rules = try await lifecycle()
        traits.expiresOldVersions = rules?.expiresOldVersions
        traits.expiresObjects = rules?.expiresObjects == true
        if rules == nil { traits.unknown.append(.lifecycle) }
        if rules?.hasUnknownRule == true { traits.unknown.append(.ruleEffect) }
        return traits
    }

    /// A recovery has no index, so it finds objects by listing them, and reads the table at the end of each pack.
    func tryRecovery() async throws(BlobStoreError) {
        let (key, content) = Self.probe
        _ = try await send(S3Request(method: "PUT", key: key, body: content), to: "write") {
            $0.status == 200 ? $0 : nil
        }
        var lack: String?
        do throws(BlobStoreError) {
            let end = try await get(key, at: 7, count: content.count - 7)
            if end?.bytes != Array(content[7...]) { lack = "return the end of an object" }
            if try await !listsProbe() { lack = "list an object that was just written" }
        } catch {
            try? await delete(key)
            throw error
        }
        try await delete(key)
        guard let lack else { return }
        throw BlobStoreError(.failed, "\(settings.address) does not \(lack), so a recovery from it would fail")
    }

    /// A listing may lag behind a write.
    private func listsProbe() async throws(BlobStoreError) -> Bool {
        for seconds in [0, 1, 2, 4] {
            try? await time.sleep(for: .seconds(seconds))
            let found = try await list(Self.probe.key, limit: 1) { $0 == Self.probe.key ? $0 : nil }
            if !found.isEmpty { return true }
        }
        return false
    }

    /// Whether the bucket keeps old versions, as far as a response has suggested it and the service does not deny it.
    package func keepsVersions() async throws(BlobStoreError) -> Bool {
        guard hasSeenVersions else { return false }
        return try await isVersioningEnabled() ?? true
    }

    /// Returns the version that the service gave it.
    private func writeAndDeleteProbe() async throws(BlobStoreError) -> String? {
        let (key, content) = Self.probe
        let plain = S3Request(method: "PUT", key: key, body: content)
        var written: S3Response?
        if settings.lockFor > .zero {
            var locking = plain
            locking.lock(until: time.now.advanced(by: .seconds(3600)))
            written = try await send(locking, to: "write") { response in
                // A bucket without Object Lock refuses the headers.
                [200, 400, 501].contains(response.status) && response.isFinal ? response : nil
            }
        }
        if written?.status != 200 { written = try await send(plain, to: "write") { $0.status == 200 ? $0 : nil } }
        guard try await get(key) == content else {
            throw BlobStoreError(.absent, "\(settings.address) does not return an object that was just written")
        }
        try await delete(key)
        return written?.version
    }

    /// As an intruder would.
    private func tryDestroying(_ version: String, noting traits: inout BucketTraits) async throws(BlobStoreError) {
        // Garage names versions, and keeps none.
        let wasKept = try await hasProbe(in: version)
        guard wasKept != false else { return }
        var destroy = S3Request(method: "DELETE", key: Self.probe.key, query: ["versionId": version])
        destroy.headers["x-amz-bypass-governance-retention"] = "true"
        _ = try await ask(destroy, to: "delete")
        let isLocking = settings.lockFor > .zero
        guard wasKept == true else {
            let isEnabled = try await isVersioningEnabled()
            traits.isVersioned = isEnabled == true
            if isEnabled != false { traits.unknown.append(.oldVersions) }
            return
        }
        traits.isVersioned = true
        guard isLocking, try await hasProbe(in: version) == true else { return }
        // It also survives a key that may not delete versions.
        let isLocked = try await isProbeLocked(in: version)
        traits.isLockProven = isLocked != false
        if isLocked == nil { traits.unknown.append(.retention) }
        let listing = S3Request(
            method: "GET", key: nil, query: ["versions": "", "prefix": settings.address.prefix, "max-keys": "1"])
        if try await ask(listing, to: "list the versions in").status != 200 { traits.unknown.append(.versionList) }
    }

    private func hasProbe(in version: String) async throws(BlobStoreError) -> Bool? {
        let request = S3Request(method: "GET", key: Self.probe.key, query: ["versionId": version])
        let response = try await ask(request, to: "read")
        if response.status == 200 { return response.body == Self.probe.content }
        return response.status == 404 ? false : nil
    }

    private func isProbeLocked(in version: String) async throws(BlobStoreError) -> Bool? {
        let request = S3Request(method: "GET", key: Self.probe.key, query: ["retention": "", "versionId": version])
        let response = try await ask(request, to: "read the lock of")
        if response.status == 200 { return S3Document(response.body)?["Retention/Mode"] == ["COMPLIANCE"] }
        return response.status == 403 ? nil : false
    }

    private func isVersioningEnabled() async throws(BlobStoreError) -> Bool? {
        let request = S3Request(method: "GET", key: nil, query: ["versioning": ""])
        let response = try await ask(request, to: "read the versioning of")
        guard response.status == 200, let document = S3Document(response.body),
            !document["VersioningConfiguration"].isEmpty
        else { return nil }
        return document["VersioningConfiguration/Status"] == ["Enabled"]
    }

    /// Nil if the key may not read the rules, or the service does not show them.
    private func lifecycle() async throws(BlobStoreError) -> S3Lifecycle? {
        let request = S3Request(method: "GET", key: nil, query: ["lifecycle": ""])
        let response = try await ask(request, to: "read the lifecycle rules of")
        if response.status == 200 { return S3Lifecycle(response.body, prefix: settings.address.prefix) }
        // Garage gives no code.
        let isEmpty = [204, 404].contains(response.status) && response.body.isEmpty
        let hasNone = isEmpty || response.errorCode?.hasPrefix("NoSuchLifecycle") == true
        return hasNone ? S3Lifecycle() : nil
    }

    /// A refusal is an answer too. Throttling is not.
    private func ask(_ request: S3Request, to verb: String) async throws(BlobStoreError) -> S3Response {
        try await send(request, to: verb) { $0.isFinal ? $0 : nil }
    }
}

extension S3Response {
    var errorCode: String? { S3Document(body)?["Error/Code"].first }

    /// Asking again would not change it.
    fileprivate var isFinal: Bool { !S3Fault.refused(status: status, code: errorCode).isTransient }
}

import QuloudCore
import Synchronization

/// Versions, Object Lock and lifecycle rules.
extension S3Client {
    /// From now on each key is read in its last version before `moment`, even if it was deleted later or earlier.
    func pin(to moment: Timestamp) async throws(BlobStoreError) {
        let (prefix, limit) = (settings.address.prefix, String(S3Request.text(of: moment).prefix(19)))
        var newest: [String: S3Versions.Version] = [:]
        var (next, seen) = ([String: String]?.some([:]), Set<[String: String]>())
        while let position = next {
            guard seen.insert(position).inserted, seen.count < 100_000 else {
                throw BlobStoreError(.absent, "cannot list \(settings.address): the service's listing does not end")
            }
            let page = try await versions(in: "", from: position)
            for version in page.versions where version.modified <= limit && version.key.hasPrefix(prefix) {
                let key = String(version.key.dropFirst(prefix.count))
                if version.modified > newest[key]?.modified ?? "" { newest[key] = version }
            }
            next = page.next
        }
        pinned.withLock { $0 = (newest.mapValues(\.id), newest.keys.sorted()) }
    }

    func versions(in folder: String, from position: [String: String] = [:]) async throws(BlobStoreError) -> S3Versions {
        let query = position.merging(["versions": "", "prefix": settings.address.prefix + folder]) { $1 }
        let request = S3Request(method: "GET", key: nil, query: query)
        return try await send(request, to: "list the versions in") { $0.status == 200 ? S3Versions($0.body) : nil }
    }

    /// A lock that already lasts longer stays.
    func lock(_ key: String, until end: Timestamp) async throws(BlobStoreError) {
        let date = S3Request.text(of: end)
        let body =
            "<Retention xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"><Mode>COMPLIANCE</Mode>"
            + "<RetainUntilDate>\(date)</RetainUntilDate></Retention>"
        var request = S3Request(method: "PUT", key: key, query: ["retention": ""], body: Array(body.utf8))
        request.addChecksum()
        do {
            // An object may have been deleted since it was listed.
            _ = try await send(request, to: "lock") { [200, 204, 404, 405].contains($0.status) ? true : nil }
        } catch {
            let question = S3Request(method: "GET", key: key, query: ["retention": ""])
            let known = try? await send(question, to: "read") {
                S3Document($0.body)?["Retention/RetainUntilDate"].first
            }
            guard let known, known.prefix(19) >= date.prefix(19) else { throw error }
        }
    }

    /// Nil if the key may not read the rules, or the service has none of that kind.
    func lifecycle() async throws(BlobStoreError) -> S3Lifecycle? {
        let request = S3Request(method: "GET", key: nil, query: ["lifecycle": ""])
        return try await send(request, to: "read the lifecycle rules of") { response -> S3Lifecycle?? in
            if response.status == 404 || response.status == 204 { return .some(S3Lifecycle()) }
            if response.status == 200 { return .some(S3Lifecycle(response.body, prefix: settings.address.prefix)) }
            return (400..<500).contains(response.status) || response.status == 501 ? .some(nil) : .none
        }
    }

    /// Writes a small object, and tries to destroy it as an intruder would. Returns whether the bucket keeps versions, and
    /// whether a locked one survived.
    func tryDeletion() async throws(BlobStoreError) -> (isVersioned: Bool, isLocked: Bool) {
        let (key, content) = ("probe", Array("quloud probe\n".utf8))
        var put = S3Request(method: "PUT", key: key, body: content)
        if settings.lockFor > .zero { put.lock(until: time.now.advanced(by: .seconds(3600))) }
        let isLocking = settings.lockFor > .zero
        let written = try await send(put, to: "write") { response in
            // A bucket without Object Lock refuses the headers.
            response.status == 200 || isLocking && [400, 501].contains(response.status) ? response : nil
        }
        guard written.status == 200 else {
            _ = try await send(S3Request(method: "PUT", key: key, body: content), to: "write") {
                $0.status == 200 ? true : nil
            }
            try await delete(key)
            return (false, false)
        }
        guard try await get(key) == content else {
            throw BlobStoreError(.absent, "\(settings.address) does not return an object that was just written")
        }
        try await delete(key)
        // Garage names versions, and keeps none.
        guard let version = written.version, try await has(content, as: key, in: version) else { return (false, false) }
        var destroy = S3Request(method: "DELETE", key: key, query: ["versionId": version])
        destroy.headers["x-amz-bypass-governance-retention"] = "true"
        _ = try await send(destroy, to: "delete") { $0.status < 500 ? true : nil }
        guard isLocking else { return (true, false) }
        return (true, try await has(content, as: key, in: version))
    }

    /// Whether the bucket keeps old versions, as far as a response has suggested it and the service does not deny it.
    package func keepsVersions() async throws(BlobStoreError) -> Bool {
        guard hasSeenVersions else { return false }
        let request = S3Request(method: "GET", key: nil, query: ["versioning": ""])
        return try await send(request, to: "read the versioning of") { response in
            guard response.status == 200 else { return response.status < 500 || response.status == 501 ? true : nil }
            return S3Document(response.body)?["VersioningConfiguration/Status"] == ["Enabled"]
        }
    }

    private func has(_ content: [UInt8], as key: String, in version: String) async throws(BlobStoreError) -> Bool {
        let request = S3Request(method: "GET", key: key, query: ["versionId": version])
        return try await send(request, to: "read") { $0.status < 500 || $0.status == 501 ? $0.body == content : nil }
    }
}

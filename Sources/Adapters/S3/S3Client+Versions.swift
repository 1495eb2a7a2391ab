import QuloudCore
import Synchronization

/// Versions and Object Lock.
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
            _ = try await send(request, to: "lock") {
                [200, 204].contains($0.status) && $0.errorCode == nil || $0.errorCode == "NoSuchKey" ? true : nil
            }
        } catch {
            guard await isLockedOrGone(key, until: date) else { throw error }
        }
    }

    /// Services differ in how they refuse to shorten a lock, or to lock a delete marker.
    private func isLockedOrGone(_ key: String, until date: String) async -> Bool {
        let question = S3Request(method: "GET", key: key, query: ["retention": ""])
        if let lock = try? await send(question, to: "read", accept: { $0.status == 200 ? S3Document($0.body) : nil }) {
            let end = lock["Retention/RetainUntilDate"].first ?? ""
            return lock["Retention/Mode"] == ["COMPLIANCE"] && end.prefix(19) >= date.prefix(19)
        }
        do { return try await get(key, at: 0, count: 1) == nil } catch { return false }
    }
}

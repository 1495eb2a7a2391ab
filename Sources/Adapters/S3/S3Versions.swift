/// One page of a ListObjectVersions response, without its delete markers.
package struct S3Versions: Sendable, Equatable {
    package struct Version: Sendable, Equatable {
        package let key: String
        package let id: String
        /// UTC, such as "2027-01-02T03:04:05", so that it sorts.
        package let modified: String
    }

    /// For each key, the newest first.
    package let versions: [Version]
    /// The query of the next page; nil on the last.
    package let next: [String: String]?

    package init?(_ bytes: [UInt8]) {
        guard let document = S3Document(bytes), let page = document.records(at: "ListVersionsResult").first else {
            return nil
        }
        var versions: [Version] = []
        for record in document.records(at: "ListVersionsResult/Version") {
            guard let key = record["Key"], let id = record["VersionId"], let modified = record["LastModified"] else {
                return nil
            }
            versions.append(Version(key: key, id: id, modified: String(modified.prefix(19))))
        }
        self.versions = versions
        switch (page["IsTruncated"], page["NextKeyMarker"]) {
        case ("false", _): next = nil
        case ("true", let key?):
            next = ["key-marker": key, "version-id-marker": page["NextVersionIdMarker"] ?? ""].filter { !$1.isEmpty }
        default: return nil
        }
    }
}

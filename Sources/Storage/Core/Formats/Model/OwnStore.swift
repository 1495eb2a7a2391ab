/// How the copies in an own store count.
package enum StoreRole: Int, Codable, Sendable {
    /// In addition to the quorum.
    case extra = 1
    /// Towards the quorum, like a peer's.
    case counted = 2
}

/// The kinds of places that an own store can be in.
package enum StoreKind: String, Codable, Sendable, CaseIterable {
    case disk, bucket
    /// Anything that rclone reaches, such as an SFTP server or a cloud drive.
    case remote

    package static let remotePrefix = "rclone:"

    package init(place: String) {
        let lowered = place.lowercased()
        self = lowered.hasPrefix("s3://") ? .bucket : lowered.hasPrefix(Self.remotePrefix) ? .remote : .disk
    }
}

/// Where a store is, and how to reach it.
package struct StoreSite: Codable, Sendable, Equatable {
    /// A folder, "s3://bucket/prefix" or "rclone:remote:path".
    package var place: String
    package var endpoint = ""
    package var region = "us-east-1"
    package var credentialsFile = ""
    /// How long Object Lock protects every object at least; 0 without it.
    package var lockSeconds: Int64 = 0
    /// A versioned bucket is read as it was at this time, in seconds since 1970; 0 for the present.
    package var asOf: Int64 = 0

    package init(_ place: String) { self.place = place }

    package var kind: StoreKind { StoreKind(place: place) }
    /// A folder of this machine. Every other kind is reached over a line, with credentials.
    package var isDisk: Bool { kind == .disk }
    /// Only for what S3 alone has, such as an endpoint, versions and locks. What is no bucket need not be a disk.
    package var isBucket: Bool { kind == .bucket }
}

/// A disk, bucket or remote that the owner's node uses directly, as it is configured.
package struct OwnStore: Sendable, Equatable {
    package let name: String
    /// Of the holder that the node runs for it. Its marker has the same bytes.
    package let id: NodeID
    package let site: StoreSite
    /// Nil for one that is only read, and whose copies do not count.
    package var role: StoreRole? = .extra
    /// For a disk: while it is unplugged.
    package var isOffSite = false
    /// How long a disk may go without catching up.
    package var awayMax: Duration = .seconds(7 * 86_400)
    /// How much of a bucket its checks may download in a month, in percent.
    package var samplePercent = 5
    /// The name of the store that is removed once this one has all that it has.
    package var replaces: String?

    package init(_ name: String, id: NodeID, at site: StoreSite) {
        self.name = name
        self.id = id
        self.site = site
    }

    /// Its copies never expire, but receipts and rows need a date.
    package static let lease: Duration = .seconds(200 * 365 * 86_400)

    /// A name also stands in file names and hints.
    package static func isName(_ text: String) -> Bool {
        let isPlain = text.unicodeScalars.allSatisfy {
            $0.properties.isAlphabetic || ("0"..."9").contains($0) || "-_.".unicodeScalars.contains($0)
        }
        return (1...64).contains(text.utf8.count) && isPlain && text.first != "." && text.first != "-"
    }
}

import QuloudObjects

/// A route about one log, database or vault: pure. These are the only ones that an `AccessToken` opens.
struct DataRoute: Sendable, Equatable {
    enum Action: Sendable, Equatable {
        case appendEvents, queryEvents
        case proveEvent(String)
        case backUpDatabase, listVersions, putDatabase, getDatabase, restoreDatabase
        case listObjects
        case putObject(String)
        case getObject(String)
        case ask, runJob
        case getProof(String)
    }

    static let eventsMax = 1 << 20

    let kind: AccessToken.Kind
    let subject: String
    let action: Action

    init?(_ request: HTTPRequest) {
        let place = request.path.compactMap { String(validating: $0, as: UTF8.self) }
        guard place.count == request.path.count, API.knows(place), place.count >= 5 else { return nil }
        subject = place[3]
        let (method, rest) = (request.method == .head ? .get : request.method, Array(place[5...]))
        switch (method, place[2], place[4], rest.count) {
        case (.post, "logs", "events", 0): (kind, action) = (.log, .appendEvents)
        case (.get, "logs", "events", 0): (kind, action) = (.log, .queryEvents)
        case (.get, "logs", "events", 2) where rest[1] == "proof": (kind, action) = (.log, .proveEvent(rest[0]))
        case (.post, "databases", "backup", 0): (kind, action) = (.database, .backUpDatabase)
        case (.get, "databases", "versions", 0): (kind, action) = (.database, .listVersions)
        case (.put, "databases", "content", 0): (kind, action) = (.database, .putDatabase)
        case (.get, "databases", "content", 0): (kind, action) = (.database, .getDatabase)
        case (.post, "databases", "restore", 0): (kind, action) = (.database, .restoreDatabase)
        case (.get, "vaults", "objects", 0): (kind, action) = (.vault, .listObjects)
        case (.put, "vaults", "objects", 1): (kind, action) = (.vault, .putObject(rest[0]))
        case (.get, "vaults", "objects", 1): (kind, action) = (.vault, .getObject(rest[0]))
        case (.post, "vaults", "ask", 0): (kind, action) = (.vault, .ask)
        case (.post, "vaults", "jobs", 0): (kind, action) = (.vault, .runJob)
        case (.get, "vaults", "jobs", 2) where rest[1] == "proof": (kind, action) = (.vault, .getProof(rest[0]))
        default: return nil
        }
    }

    /// nil if only full access will do: a restore writes files on the node's machine.
    var right: AccessToken.Right? {
        switch action {
        case .appendEvents, .backUpDatabase, .putDatabase, .putObject: .append
        case .queryEvents, .proveEvent, .listVersions, .getDatabase, .listObjects, .getObject: .read
        case .restoreDatabase: nil
        case .ask: .ask
        case .runJob, .getProof: .jobs
        }
    }

    var bodyMax: Int {
        switch action {
        case .appendEvents: Self.eventsMax
        case .putObject: PutObjectRequest.sizeMax
        default: HTTPServer.bodyMax
        }
    }
}

extension AccessToken {
    /// Names are compared byte for byte.
    func permits(_ route: DataRoute) -> Bool {
        kind == route.kind && subject.utf8.elementsEqual(route.subject.utf8) && right == route.right
    }
}

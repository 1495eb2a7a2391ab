/// What the lifecycle rules of a bucket do to the objects below a prefix, in Amazon's format or in Google's.
package struct S3Lifecycle: Sendable, Equatable {
    /// It removes the old versions of all of them.
    package var expiresOldVersions = false
    /// It deletes them, or moves them to a class that cannot be read at once.
    package var expiresObjects = false
    /// A rule may apply to them, and its effect is not known here.
    package var hasUnknownRule = false

    private static let instantClasses: Set = [
        "STANDARD", "STANDARD_IA", "ONEZONE_IA", "GLACIER_IR", "REDUCED_REDUNDANCY",
    ]
    private static let amazonElements: Set<Substring> = [
        "ID", "Status", "Prefix", "Filter", "Expiration", "Transition", "NoncurrentVersionExpiration",
        "NoncurrentVersionTransition", "AbortIncompleteMultipartUpload", "DelMarkerExpiration",
    ]
    /// Google's conditions that a current object meets sooner or later.
    private static let ageConditions: Set<Substring> = [
        "Age", "CreatedBefore", "IsLive", "MatchesPrefix", "MatchesStorageClass", "NumberOfNewerVersions",
    ]

    package init() {}

    package init?(_ bytes: [UInt8], prefix: String) {
        guard let document = S3Document(bytes), let top = document.groups(at: "LifecycleConfiguration").first else {
            return nil
        }
        hasUnknownRule = !Rule(texts: top).children().isSubset(of: ["Rule", "ExpiryUpdatedAt"])
        for rule in document.groups(at: "LifecycleConfiguration/Rule").map(Rule.init) {
            if rule.has("Action") { judge(google: rule, prefix) } else { judge(amazon: rule, prefix) }
        }
    }

    private mutating func judge(amazon rule: Rule, _ prefix: String) {
        // No object of a store has a tag.
        let tags = rule["Filter/Tag/Key"] + rule["Filter/And/Tag/Key"]
        let reach = Reach(rule["Prefix"] + rule["Filter/Prefix"] + rule["Filter/And/Prefix"], over: prefix)
        guard rule["Status"] != ["Disabled"], tags.isEmpty, reach != .nothing else { return }

        let classes = rule["Transition/StorageClass"].map { $0.uppercased() }
        let isArchived = classes.contains { $0 == "GLACIER" || $0.hasSuffix("ARCHIVE") }
        let isDeleted = !(rule["Expiration/Days"] + rule["Expiration/Date"]).isEmpty
        if isArchived || isDeleted { expiresObjects = true }

        let isUnderstood = rule.children().isSubset(of: Self.amazonElements) && rule["Status"] == ["Enabled"]
        if !isUnderstood || !isArchived && !Self.instantClasses.isSuperset(of: classes) { hasUnknownRule = true }

        let isBySize = rule.texts.keys.contains { $0.firstRange(of: "/ObjectSize") != nil }
        let isForAll = isUnderstood && reach == .everything && !isBySize
        if isForAll, !rule.children(of: "NoncurrentVersionExpiration").isEmpty { expiresOldVersions = true }
    }

    /// All of Google's storage classes can be read at once. An object has to meet every condition of a rule.
    private mutating func judge(google rule: Rule, _ prefix: String) {
        let reach = Reach(rule["Condition/MatchesPrefix"] + rule["Condition/MatchesPrefix/Prefix"], over: prefix)
        let actions = rule.children(of: "Action").subtracting(["SetStorageClass", "AbortIncompleteMultipartUpload"])
        guard reach != .nothing, !actions.isEmpty else { return }
        guard actions == ["Delete"] else { return hasUnknownRule = true }

        let ofOldVersions: Set<Substring> = ["DaysSinceNoncurrentTime", "NoncurrentTimeBefore"]
        let conditions = rule.children(of: "Condition")
        let needsNewer = rule["Condition/NumberOfNewerVersions"].contains { Int($0) ?? 0 > 0 }
        let isUnderstood = conditions.isSubset(of: Self.ageConditions.union(ofOldVersions))
        if needsNewer || rule["Condition/IsLive"] == ["false"] || !conditions.isDisjoint(with: ofOldVersions) {
            // A deleted object has no newer version.
            if isUnderstood, reach == .everything, !needsNewer { expiresOldVersions = true }
        } else if isUnderstood {
            expiresObjects = true
        } else {
            hasUnknownRule = true
        }
    }
}

private struct Rule {
    let texts: [String: [String]]

    func has(_ path: String) -> Bool { texts[path] != nil }

    /// Without white space around them, and without empty ones.
    subscript(path: String) -> [String] {
        (texts[path] ?? []).map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
            .filter { !$0.isEmpty }
    }

    func children(of parent: String? = nil) -> Set<Substring> {
        let start = parent.map { $0 + "/" } ?? ""
        return Set(texts.keys.filter { $0.hasPrefix(start) }.map { $0.dropFirst(start.count).prefix { $0 != "/" } })
    }
}

/// To how many of a store's objects a rule applies, going by its prefixes.
private enum Reach {
    case nothing, part, everything

    init(_ prefixes: [String], over store: String) {
        if prefixes.isEmpty || prefixes.contains(where: { store.hasPrefix($0) }) {
            self = .everything
        } else {
            self = prefixes.contains { $0.hasPrefix(store) } ? .part : .nothing
        }
    }
}

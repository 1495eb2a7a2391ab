import QuloudCore
import QuloudSharing

/// This owner's profiles, with all their versions.
package struct Profiles: Sendable {
    static let log = "room-profiles"

    private let me: Participant

    package init(_ me: Participant) { self.me = me }

    /// The oldest first.
    package func versions() async throws -> [Profile] { try await me.store.all(in: Self.log) }

    /// A room that asks nothing about its respondents needs no profile.
    func newest(_ name: String, for terms: RoomTerms) async throws -> Profile {
        if let found = try await versions().last(where: { $0.name.folded == name.folded }) { return found }
        guard !terms.schema.isEmpty || !terms.filter.isEmpty else { return Profile(name) }
        let words = terms.schema.map { "\($0.name)=VALUE" } + terms.filter.map { "--public \($0.name)=VALUE" }
        throw Failure(
            .notFound, "you have no profile \(name)",
            hint:
                "run `quloud profile set \(Wording.argument(name)) \(words.map(Wording.argument).joined(separator: " "))`; "
                + "`quloud room show \(Wording.argument(terms.name))` lists the values")
    }

    /// Makes a new version, unless nothing changes. An attribute is either private or public.
    package func set(_ name: String, _ attributes: [Attribute], declared: [Attribute], unset: [String]) async throws
        -> (profile: Profile, isNew: Bool)
    {
        if let complaint = name.nameComplaint { throw Failure(.usage, "the profile's name \(complaint)") }
        if let flaw = (attributes + declared).flaws(in: "attribute").first {
            throw Failure(
                .usage, "\(flaw.path.joined(separator: " ")) \(flaw.complaint)", hint: "write NAME=VALUE once for each")
        }
        return try await me.memory.profiles.withLock {
            let last = try await versions().last { $0.name.folded == name.folded }
            var profile = last ?? Profile(name)
            if let unknown = unset.first(where: { (profile.attributes + profile.declared).values(of: $0) == nil }) {
                throw Failure(
                    .notFound, "profile \(name) has no attribute \(unknown)", hint: "see `quloud profile list`")
            }
            let replaced = unset + (attributes + declared).map(\.name)
            func merged(_ old: [Attribute], _ new: [Attribute]) -> [Attribute] {
                (old.filter { replaced.position(of: $0.name) == nil } + new).sorted { $0.name.folded < $1.name.folded }
            }
            (profile.attributes, profile.declared) = (
                merged(profile.attributes, attributes), merged(profile.declared, declared)
            )
            guard profile != last else { return (profile, false) }
            (profile.version, profile.setAt) = (profile.version + 1, me.time.now)
            try await me.store.append([("profile", profile.encoded)], to: Self.log)
            return (profile, true)
        }
    }
}

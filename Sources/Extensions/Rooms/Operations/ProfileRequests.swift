import QuloudCore
import QuloudServices

/// `quloud profile set`.
package struct SetProfileRequest: Operation {
    package static let name = "set-profile"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var profile: String
    package var attributes: [Attribute] = []
    package var declared: [Attribute] = []
    package var unset: [String] = []

    package init(_ profile: String) { self.profile = profile }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<ProfileReport> {
        try await node.taking(emit) { me in
            let (profile, isNew) = try await Profiles(me).set(profile, attributes, declared: declared, unset: unset)
            if !isNew { emit(.note(NoteReport(isWarning: false, isNews: true, text: "nothing has changed"))) }
            return ProfileReport(profile)
        }
    }
}

/// `quloud profile list`.
package struct ProfilesRequest: Operation {
    package static let name = "profiles"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var withEarlier: Bool

    package init(withEarlier: Bool) { self.withEarlier = withEarlier }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<[ProfileReport]> {
        try await node.taking(emit, isLocal: true) { me in
            Dictionary(grouping: try await Profiles(me).versions(), by: \.name.folded).sorted { $0.key < $1.key }
                .flatMap { withEarlier ? $0.value : $0.value.suffix(1) }.map(ProfileReport.init)
        }
    }
}

package struct ProfileReport: Codable, Sendable, Equatable {
    package var profile: String
    package var version: Int
    package var setAt: Int64
    /// Hosts get these only encrypted.
    package var attributes: [Attribute]
    /// A host gets those that its filter names.
    package var publicAttributes: [Attribute]

    init(_ one: Profile) {
        (profile, version, setAt) = (one.name, one.version, one.setAt.milliseconds)
        (attributes, publicAttributes) = (one.attributes, one.declared)
    }
}

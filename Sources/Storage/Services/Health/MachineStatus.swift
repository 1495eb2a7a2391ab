/// What a node depends on, and does not make itself.
package struct MachineStatus: Codable, Sendable, Equatable {
    package struct Certificate: Codable, Sendable, Equatable {
        package var file: String
        package var endsAt: Int64

        package init(file: String, endsAt: Int64) {
            self.file = file
            self.endsAt = endsAt
        }
    }
    /// Of the disk that the databases are on; nil when nobody can tell.
    package var freeBytes: Int64?
    package var totalBytes: Int64?
    /// The connection to the broker is lost; nil when there is none to lose.
    package var isBrokerAway: Bool?
    /// The broker is there, and does not let this node in any more.
    package var isBrokerRefusing: Bool?
    /// That the broker's version has known holes, in words.
    package var brokerHoles: String?
    /// The configuration file differs from what the running node works by.
    package var configurationChange: ConfigurationChange?
    package var certificates: [Certificate] = []
    /// Another machine runs a broker with the same words, called so and reached there.
    package var rival: Rival?
    /// The owner role is switched on, but its key is missing or its recovery is unfinished.
    package var isOwnerMissing: Bool?
    /// Secret files of `[[notify]]` that cannot be used, in words.
    package var notifierProblems: [String]?
    /// nil without an owner that backs up.
    package var recoveryGaps: [RecoveryGap]?

    package struct Rival: Codable, Sendable, Equatable {
        package var name: String
        package var address: String
        package init(name: String, address: String) { (self.name, self.address) = (name, address) }
    }

    package init() {}
}

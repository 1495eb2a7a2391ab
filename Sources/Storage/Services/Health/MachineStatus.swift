import QuloudCore
import QuloudMembership
import QuloudRuntime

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
    /// Free space on the disk that holds the node's databases; nil if unknown.
    package var freeBytes: Int64?
    package var totalBytes: Int64?
    /// The connection to the broker is down, or its cluster has no majority; nil if the node does not use one.
    package var isBrokerAway: Bool?
    /// The broker is reachable, but rejects this node's login.
    package var isBrokerRefusing: Bool?
    /// Present if the port of this node's broker has been full in the last ten minutes.
    package var brokerCrowd: BrokerCrowd?
    /// The clock shows a date before 2026, at which the broker's certificate is not valid; nil otherwise.
    package var isClockUnset: Bool?
    /// A description of known vulnerabilities in the broker's version.
    package var brokerHoles: String?
    /// Present if the configuration file differs from the configuration that the daemon is using.
    package var configurationChange: ConfigurationChange?
    package var certificates: [Certificate] = []
    /// Another machine that runs a broker with the same recovery phrase.
    package var rival: Rival?
    /// The owner role is enabled, but its key is missing or its recovery is unfinished.
    package var isOwnerMissing: Bool?
    /// In a container: the node's folders that would be lost with it.
    package var foldersOutsideVolumes: [String]?
    /// Problems with the secret files of `[[notify]]` channels.
    package var notifierProblems: [String]?
    /// What to do about each of them, in the same order.
    package var notifierHints: [String]?
    /// A mail channel has neither an SMTP server nor a sendmail.
    package var isSendmailMissing: Bool?
    /// What a recovery would not bring back, or has left to do; nil unless the node makes backups.
    package var recoveryGaps: [RecoveryGap]?
    /// nil if the node uses no direct links.
    package var links: LinksStatus?
    /// The broker's hosts; nil unless the daemon is running, in a network whose broker Quloud manages.
    package var hub: HubStatus?

    /// The components that cannot run; nil if there are none.
    package var failures: [ComponentFailure]?
    /// The components that are taking long to start; nil if there are none.
    package var starting: [ComponentName]?
    /// nil if there are none.
    package var damagedFiles: [DamagedFile]?
    /// Changed keys that take effect only when the daemon is restarted; nil if there are none.
    package var needsRestart: [String]?

    package struct ComponentFailure: Codable, Sendable, Equatable {
        package var component: ComponentName
        package var problem: String
        package var hint: String

        package init(_ component: ComponentName, _ failure: Failure) {
            self.component = component
            problem = failure.message
            hint = failure.hint ?? ""
        }
    }

    package struct Rival: Codable, Sendable, Equatable {
        package var name: String
        package var address: String
        package init(name: String, address: String) { (self.name, self.address) = (name, address) }
    }

    package init() {}
}

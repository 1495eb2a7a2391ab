import QuloudCore
import QuloudServices

/// Makes a node on a machine that has none yet.
package protocol FirstRun: Sendable {
    /// Whoever reads a finished state has seen the result.
    func state() -> SetupReport
    /// Checks the request, and carries it out in the background.
    func begin(_ request: SetupRequest) async throws
    /// The same for a recovery that is done, and has sources left to ask.
    func supply(_ request: SourceRequest) throws
    func disks() async -> [DiskReport]
    func pluggedDisks() async -> [PluggedDisk]
    func cancel() async
    /// Starts the node that was made.
    func finish() throws
}

package struct SetupRequest: Decodable, Sendable {
    package enum Action: String, Decodable, Sendable { case create, join, recover }

    package var action: Action
    /// Whether other machines may reach the web UI afterwards.
    package var allowsLAN: Bool
    /// The replication factor. A recovery brings back the old one.
    package var copies: Int?
    /// How much this node stores for others, such as "500 GB".
    package var capacity: String?
    /// A folder on the disk for that; nil for the data directory.
    package var friendsDisk: String?
    /// The name or address at which others reach a new broker.
    package var publicHost: String?
    package var mapsPorts: Bool?
    /// What this machine is to be called.
    package var name: String?
    /// The name or address at which other machines reach the host of this container.
    package var address: String?
    /// The name in the browser's address bar.
    package var pageHost: String?
    /// `ADDRESS CODE`, or the whole command that the broker host shows.
    package var invitation: String?
    package var phrase: String?
    /// The port of the broker that a lost host ran.
    package var port: UInt16?
    /// The own store to create, or to recover from.
    package var store: Store?
    /// After a recovery that has not heard every source, the node starts only when it is told to.
    package var waitsForSources: Bool?

    package struct Store: Decodable, Sendable {
        /// A folder, or "s3://bucket/prefix".
        package var place: String
        /// Of a store that the setup creates.
        package var name: String?
        package var endpoint: String?
        package var region: String?
        package var accessKey: String?
        package var secretKey: String?
    }
}

/// One more step of a recovery. With no field, it asks the known sources again.
package struct SourceRequest: Decodable, Sendable {
    package var store: SetupRequest.Store?
    /// As in `SetupRequest`.
    package var invitation: String?
    /// Hosts the lost machine's network on this port.
    package var port: UInt16?
    /// The id of a source to give up.
    package var without: String?
}

package struct SetupReport: Encodable, Sendable {
    package enum Phase: String, Encodable, Sendable { case waiting, working, done, failed }
    package struct Problem: Encodable, Sendable {
        let message: String
        let hint: String

        package init(_ failure: Failure) { (message, hint) = (failure.message, failure.hint ?? "") }
    }

    package var phase = Phase.waiting
    /// What has happened so far.
    package var notes: [String] = []
    /// Why it failed, or what a finished recovery could not bring back.
    package var problem: Problem?
    package var phrase: PhraseReport?
    /// What a recovery brought back.
    package var summary: String?
    /// Shell commands in the recovered settings. The node starts only once somebody has confirmed them.
    package var commands: [String] = []
    /// The sources of the lost machine that a recovery has not heard, and the names of those that were given up.
    package var awaited: [AwaitedSource] = []
    package var givenUp: [String] = []
    package var network: FormerNetwork?
    /// Why the last `SourceRequest` failed. What was recovered before it stays.
    package var sourceProblem: Problem?
    /// An earlier attempt has used an invitation, so a recovery needs no other.
    package var hasJoined = false
    /// Where the web UI will be, if that changes.
    package var nextAddress: String?
    /// A proposal for the machine's name; empty if there is no good one.
    package var name = ""
    package var isInContainer = false
    /// On the disk of the data directory.
    package var freeBytes: Int64?
    /// What should be put right before the setup.
    package var warning: Problem?

    package init() {}
}

import QuloudCore
import QuloudOwner

/// The node that is here, as operations find it.
package struct NodeServices: Sendable {
    package let node: NodeID
    package let dataDirectory: String
    /// The daemon carries the operation out, and not a command of its own.
    package let isRunning: Bool
    /// What the daemon waits for before it serves, in words; nil when it does not.
    package var waiting: String?
    /// Has the daemon begin anew with its configuration as it is by now; nil where none runs.
    package var reload: (@Sendable () async throws -> Void)?
    /// Lets somebody in at the page; nil where none is served.
    package var openPage: (@Sendable () -> PageInvitation)?
    /// nil where the node has no holder role, or does not run.
    package var holder: HolderService?
    /// nil where the node runs no broker for others, or does not run.
    package var hub: HubService?
    /// nil unless the node runs, in a network whose broker Quloud manages.
    package var hosting: (any Hosting)?
    /// Whom it knows in its fabric.
    package var friends = FriendBook() {
        didSet { if case .success(let owner) = ownerRole { owner.peerNames.use(friends) } }
    }
    /// Has whoever runs the broker tell who is in the fabric now.
    package var askForFriends: @Sendable () async -> Void = {}
    package var cards = CardFiles.none
    package var journal = EventJournal()
    package var hooks = HookBoard()
    /// Who is told when something is wrong.
    package var notifying: [Hook] = []
    /// The machine's name.
    package var host = ""
    package var now: @Sendable () -> Timestamp = { Timestamp(milliseconds: 0) }
    /// Makes a new catalog that nobody keeps.
    package var openCatalog: @Sendable () async throws -> any OwnerCatalog = {
        throw Failure(.failed, "cannot create a temporary catalog", hint: "start the daemon with `quloud node`")
    }
    package var extensions = ExtensionList()
    /// Opens the holder in a folder that `quloud export` has prepared.
    package var openDisk:
        @Sendable (RawText, _ note: @escaping @Sendable (Note) -> Void) async throws
            -> (ExportDisk, close: @Sendable () async -> Void) = { _, _ in
                throw Failure(.failed, "this node cannot open an export disk")
            }
    /// The keys of an owner are here, whether it is at work or not.
    package var keepsOwner = false
    /// Tells whoever runs the broker that this node goes; nil where it did not join by an invitation.
    package var sayFarewell: (@Sendable () async throws -> Void)?
    /// Tries to link to all members, for three seconds at most; nil without links.
    package var surveyLinks: (@Sendable () async -> Void)?
    /// Lets a node that is no member read over a link until then. A nil date withdraws the admission.
    package var admitGuest: (@Sendable (NodeID, _ until: Timestamp?) throws -> Void)?
    /// The admitted nodes, each with the end of its admission.
    package var guests: (@Sendable () -> [NodeID: Timestamp])?
    /// Or why there is none.
    private var ownerRole: Result<OwnerService, Failure>
    /// Opens a folder to restore into, made where it is missing; true: what is there is replaced.
    package let openTarget: @Sendable (SystemPath, Bool) throws(TreeError) -> any RestoreTree
    /// A folder beside the place of a file that is to be restored there; true: what is there is replaced.
    package let openScratch: @Sendable (SystemPath, Bool) throws(TreeError) -> any RestoreScratch
    /// A tree with what comes through a pipe.
    let openStream: @Sendable (BackupStream) -> any SourceTree
    /// Opens what `quloud export` wrote into a folder.
    let openStore: @Sendable (RawText) async throws -> ForeignStore
    /// `nil` where the node has no holder role.
    package let holderStatus: @Sendable () async throws -> HolderStatus?
    package var machineStatus: @Sendable () async -> MachineStatus

    package init(
        node: NodeID, dataDirectory: String, isRunning: Bool, owner: Result<OwnerService, Failure>,
        openTarget: @escaping @Sendable (SystemPath, Bool) throws(TreeError) -> any RestoreTree,
        openScratch: @escaping @Sendable (SystemPath, Bool) throws(TreeError) -> any RestoreScratch,
        openStream: @escaping @Sendable (BackupStream) -> any SourceTree,
        openStore: @escaping @Sendable (RawText) async throws -> ForeignStore,
        holderStatus: @escaping @Sendable () async throws -> HolderStatus?,
        machineStatus: @escaping @Sendable () async -> MachineStatus
    ) {
        self.node = node
        self.dataDirectory = dataDirectory
        self.isRunning = isRunning
        ownerRole = owner
        self.openTarget = openTarget
        self.openScratch = openScratch
        self.openStream = openStream
        self.openStore = openStore
        self.holderStatus = holderStatus
        self.machineStatus = machineStatus
    }

    package func owner() throws(Failure) -> OwnerService { try ownerRole.get() }

    func with(_ owner: OwnerService) -> NodeServices {
        var services = self
        services.ownerRole = .success(owner)
        return services
    }

    func requiredHub() throws(Failure) -> HubService {
        if let hub { return hub }
        guard isRunning else {
            throw Failure(
                .notFound, "this command needs the daemon, which is not running", hint: "start it with `quloud node`")
        }
        if let host = friends.roster, host.host != node {
            throw Failure(
                .notFound, "this node is not a broker host",
                hint: "run this command on the broker host, \(host.hostName); if that machine is gone for good, see "
                    + "`quloud help hub`")
        }
        throw Failure(
            .notFound, "this node is not a broker host",
            hint: "run this command on the broker host; to open this node's own broker to others, run "
                + "`quloud config set broker.listen 0.0.0.0:4222` (on loopback, set broker.public_host too)")
    }
}

extension NodeServices: OperationRunner {
    package func perform<Wanted: Operation>(
        _ operation: Wanted, emit: @escaping Emit
    ) async throws -> Wanted.Report {
        // Whatever is asked for says so while the broker is waited for.
        let broker = (try? owner())?.context.broker
        let listening = broker?.listen { emit(OperationEvent($0)) }
        defer { if let listening { broker?.stop(listening) } }
        do {
            return try await operation.run(in: self, emit: emit)
        } catch let error as any PeerError {
            throw error.explain { friends.name(of: $0) }
        } catch {
            throw Failure(explaining: error)
        }
    }
}

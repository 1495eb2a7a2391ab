import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudRuntime

/// The node that is here, as operations find it.
package struct NodeServices: Sendable {
    /// Each gives its role as it runs now, or throws why it does not. nil: the node does not have the role.
    package struct Roles: Sendable {
        package var owner: @Sendable () throws(Failure) -> OwnerService
        package var holder: @Sendable () throws(Failure) -> HolderService? = { nil }
        /// A member's second holder, which stores for strangers.
        package var strangerStore: @Sendable () throws(Failure) -> HolderService? = { nil }
        package var hub: @Sendable () throws(Failure) -> HubService? = { nil }
        package var strangerDesk: @Sendable () throws(Failure) -> StrangerDesk? = { nil }
        package var hosting: @Sendable () throws(Failure) -> Hosting? = { nil }
    }

    package let node: NodeID
    package let dataDirectory: String
    /// The daemon carries the operation out, and not a command of its own.
    package let isRunning: Bool
    /// What the daemon waits for before it serves, in words; nil when it does not.
    package var waiting: String?
    /// Has the daemon apply its configuration as it is now; nil where none runs.
    package var reload: (@Sendable () async throws -> ReloadReport)?
    /// nil where no daemon runs.
    package var operations: OperationTable?
    package var board: WorkBoard?
    /// Lets somebody in at the page; nil where none is served.
    package var openPage: (@Sendable () -> PageInvitation)?
    package var roles: Roles
    /// The members of its network.
    package var friends = FriendBook()
    /// Has whoever runs the broker tell who is in the fabric now.
    package var askForFriends: @Sendable () async -> Void = {}
    /// It has joined with a link.
    package var isStranger = false
    /// What the configuration and the store for strangers say.
    package var strangerFacts: @Sendable () async -> StrangerStatus = { StrangerStatus() }
    /// The link to this node's broker at an address; nil unless it is a broker host.
    package var openLink: @Sendable (String) throws -> OpenLink? = { _ in nil }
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
    /// The sets that wait for a restore after a recovery.
    package var restoreHold: RestoreHold?
    /// A warning about a restore into this folder, given whether some files failed; nil for none.
    package var restoreAdvice: @Sendable (_ target: RawText, _ hasFailed: Bool) -> String? = { _, _ in nil }
    /// nil where restores cannot be undone.
    package var helper: (any RestoreHelper)?
    /// Opens the holder in a folder that `quloud export` has prepared.
    package var openDisk:
        @Sendable (RawText, _ note: @escaping @Sendable (Note) -> Void) async throws
            -> (ExportDisk, close: @Sendable () async -> Void) = { _, _ in
                throw Failure(.failed, "this node cannot open an export disk")
            }
    /// All heads that this node's holder keeps.
    package var savedHeads: @Sendable (any HeadStore) async -> [SavedHead] = { _ in [] }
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
    /// Opens a folder to restore into, made where it is missing; true: what is there is replaced.
    package var openTarget: @Sendable (SystemPath, Bool) throws(TreeError) -> any RestoreTree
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
        node: NodeID, dataDirectory: String, isRunning: Bool,
        owner: @escaping @Sendable () throws(Failure) -> OwnerService,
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
        roles = Roles(owner: owner)
        self.openTarget = openTarget
        self.openScratch = openScratch
        self.openStream = openStream
        self.openStore = openStore
        self.holderStatus = holderStatus
        self.machineStatus = machineStatus
    }

    package func owner() throws(Failure) -> OwnerService { try roles.owner() }

    /// These are nil also while the role cannot run.
    package var holder: HolderService? { try? roles.holder() }
    package var hub: HubService? { try? roles.hub() }
    package var hosting: Hosting? { try? roles.hosting() }

    package func requiredHelper() throws(Failure) -> any RestoreHelper {
        guard let helper else {
            throw Failure(.failed, "this node cannot keep replaced files", hint: "use a plain `quloud restore`")
        }
        return helper
    }

    func with(_ owner: OwnerService) -> NodeServices {
        var services = self
        services.roles.owner = { owner }
        return services
    }

    func refuseStranger() throws(Failure) {
        guard isStranger else { return }
        throw Failure(
            .notFound, "this node has joined with a link, so it is not a member and hosts nobody",
            hint: "`quloud status` lists its holders")
    }

    func requiredHub() throws(Failure) -> HubService {
        if let hub = try roles.hub() { return hub }
        try refuseStranger()
        guard isRunning else {
            throw Failure(
                .notFound, "this command needs the daemon, which is not running",
                hint: "start it with `systemctl start quloud`, or in the foreground with `quloud node`")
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
        // An operation that uses the broker says so while it is waited for.
        let broker = Wanted.fabricNeed == .never ? nil : (try? owner())?.context.broker
        let listening = broker?.listen { emit(OperationEvent($0)) }
        defer { if let listening { broker?.stop(listening) } }
        if let stores = Wanted.fabricNeed == .never ? nil : (try? owner())?.context.stores, !stores.isEmpty,
            Wanted.fabricNeed == .always || stores.attached.isEmpty
        {
            await stores.lookAgain.value()
        }
        defer { if Wanted.fabricNeed == .always { tellOfRefusals(emit) } }
        do {
            return try await operation.run(in: self, emit: emit)
        } catch let error as any PeerError {
            let context = try? owner().context
            throw error.explain { context?.isStranger($0) == true ? StrangerStatus.name(of: $0) : friends.name(of: $0) }
        } catch {
            throw Failure(explaining: error)
        }
    }
}

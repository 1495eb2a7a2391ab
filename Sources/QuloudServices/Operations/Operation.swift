import QuloudCore

/// One thing that can be asked of a node. A command asks it of the running daemon over the control socket, or carries it out itself
/// when none runs. A new one is a type like this, named in `Operations.all`.
package protocol Operation: Codable, Sendable, Equatable {
    /// What came of it. Times are milliseconds since 1970-01-01 UTC, ids are lower-case hexadecimal.
    associatedtype Report: Codable, Sendable, Equatable
    /// Names it on the control socket.
    static var name: String { get }
    static var fabricNeed: FabricNeed { get }

    /// - Throws: any error; `Failure(explaining:)` says what it means.
    func run(in node: NodeServices, emit: @escaping Emit) async throws -> Report

    /// Throws what is wrong with it whatever the fabric does. Asked when the fabric cannot be reached: that is the better reason then.
    func check(in node: NodeServices) async throws
}

extension Operation {
    package func check(in node: NodeServices) async throws {}
}

/// Whether an operation can do without the broker.
package enum FabricNeed: Sendable {
    case always, never
    /// What it reads may not all be on this machine.
    case ifIncomplete
}

/// Takes what is to be told while an operation runs.
package typealias Emit = @Sendable (OperationEvent) -> Void

/// All that can be asked of a node.
package enum Operations {
    package static let all: [any Operation.Type] = [
        BackupRequest.self, SnapshotsRequest.self, ListRequest.self, RestoreRequest.self, AuditRequest.self,
        ImportSnapshotRequest.self, ImportMarksRequest.self, UnprotectedImportsRequest.self,
        AcceptRequest.self, DeclareLostRequest.self, IfLostRequest.self,
        HealRequest.self, StatusRequest.self, ForgetRequest.self, PruneRequest.self, UndeleteRequest.self,
        VaultsRequest.self, RotateRequest.self, ForgetByRuleRequest.self, PinRequest.self,
        FindRequest.self, CompareRequest.self, DrillRequest.self, LookRequest.self, FolderRequest.self,
        ReadRequest.self, StatisticsRequest.self, EstimateRequest.self, PauseRequest.self, ReloadRequest.self,
        ExportRequest.self, ImportRequest.self, PlanRequest.self,
        DatabasesRequest.self, DatabaseVersionsRequest.self, DatabaseRestoreRequest.self, DatabaseDrillRequest.self,
        HoldingsRequest.self, ScrubRequest.self, DrainRequest.self, LeaveRequest.self, WriteCardRequest.self,
        CardAuditRequest.self, RetireRequest.self,
        OverviewRequest.self, ProofAgesRequest.self, OpenPageRequest.self,
        InviteRequest.self, AwaitGuestRequest.self, FriendsRequest.self, RemoveFriendRequest.self,
        RenameFriendRequest.self, MoveHubRequest.self, GrantRequest.self, EventsRequest.self,
        NotifyTestRequest.self,
        LogAppendRequest.self, LogSendRequest.self, LogQueryRequest.self, LogsRequest.self, LogVerifyRequest.self,
        LogProveRequest.self, LogTrimRequest.self,
        ShareRequest.self, SharesRequest.self, EndShareRequest.self, OpenShareRequest.self, ContactRequest.self,
        CreateVaultRequest.self, TrustVaultRequest.self, EntitleRequest.self, EndEntitlementRequest.self,
        KeyRequestsRequest.self, VetoRequest.self, KeyReleasesRequest.self, AskForVaultRequest.self,
        OpenVaultRequest.self, SilentTrusteesRequest.self, ExtendLeasesRequest.self, UnlockRequest.self,
        ContentsRequest.self, EntryStatusRequest.self,
        IndexVaultRequest.self, AskVaultRequest.self,
        CustodyLogRequest.self, VerifyCustodyRequest.self, PointerRequest.self,
    ]

    static func named(_ name: String) -> (any Operation.Type)? { all.first { $0.name == name } }
}

/// Carries operations out: in the daemon, or in a command's own process.
package protocol OperationRunner: Sendable {
    /// - Throws: `Failure`.
    func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report
}

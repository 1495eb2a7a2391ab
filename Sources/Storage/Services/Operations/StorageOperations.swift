/// The operations of a node without extensions.
package enum StorageOperations {
    package static let all: [any Operation.Type] = [
        // Backup
        BackupRequest.self, EstimateRequest.self, AcceptRequest.self, PlanRequest.self, ExportRequest.self,
        ImportRequest.self, ImportSnapshotRequest.self, ImportMarksRequest.self, UnprotectedImportsRequest.self,
        FailedFilesRequest.self, ExcludePreviewRequest.self, BackupRunsRequest.self, SetForecastRequest.self,
        // Restore
        RestoreRequest.self, FilteredRestoreRequest.self, OverwriteRequest.self, RestorePreviewRequest.self,
        ListRequest.self,
        FindRequest.self, CompareRequest.self, LookRequest.self,
        FolderRequest.self, ReadRequest.self, ContentsRequest.self, ContentCheckRequest.self, EntryStatusRequest.self,
        RetrievalFaultsRequest.self, NoteRestoresRequest.self, UndoableRestoreRequest.self, RestoreChangesRequest.self,
        FolderSizesRequest.self, GiveUpSourcesRequest.self,
        // Audit
        AuditRequest.self, HealRequest.self, DrillRequest.self, IfLostRequest.self, ProofAgesRequest.self,
        WriteCardRequest.self, CardAuditRequest.self, RehearsalRequest.self,
        // History
        SnapshotsRequest.self, StatisticsRequest.self, ForgetRequest.self, ForgetByRuleRequest.self,
        FollowSetsRequest.self,
        ApplyPolicyRequest.self, PinRequest.self,
        PruneRequest.self, UndeleteRequest.self, CustodyLogRequest.self, VerifyCustodyRequest.self, PointerRequest.self,
        RewriteRequest.self,
        // Keys
        VaultsRequest.self, CreateVaultRequest.self, RotateRequest.self, ConversionRequest.self,
        PhraseCheckRequest.self,
        // Members
        InviteRequest.self, AwaitGuestRequest.self, FriendsRequest.self, RemoveFriendRequest.self,
        RenameFriendRequest.self, MoveHubRequest.self, DeclareLostRequest.self, LeaveRequest.self, GrantRequest.self,
        HoldingsRequest.self, ScrubRequest.self, DrainRequest.self, RetireRequest.self, ExtendLeasesRequest.self,
        UnlockRequest.self, AdmitRequest.self, StrangersRequest.self, ExpelStrangerRequest.self,
        SpareStrangersRequest.self, ReadmitStrangerRequest.self,
        // Own stores
        StoresRequest.self, EjectStoreRequest.self, StoreKeyRequest.self, HandBackRequest.self,
        RoomRequest.self, MakeRoomRequest.self, ReplaceStoreRequest.self, StrandedDataRequest.self,
        // Hosting
        HubStatusRequest.self, OfferHostRequest.self, ChangeHostsRequest.self,
        // Node
        StatusRequest.self, EventsRequest.self, PauseRequest.self, ReloadRequest.self, OpenPageRequest.self,
        NotifyTestRequest.self, OperationsRequest.self, ControlOperationRequest.self,
    ]
}

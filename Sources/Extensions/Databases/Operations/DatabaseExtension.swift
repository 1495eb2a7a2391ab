import QuloudOwner
import QuloudRuntime
import QuloudServices

package struct DatabaseExtension: NodeExtension {
    package static let component = ComponentName.databases
    package static let operations: [any Operation.Type] = [
        DatabasesRequest.self, DatabaseVersionsRequest.self, DatabaseRestoreRequest.self, DatabaseDrillRequest.self,
        DatabaseBackupRequest.self, PutDatabaseRequest.self,
    ]

    package init() {}

    package func handle(_ event: OwnerEvent, of owner: OwnerService) async throws {
        guard case .setsDrilled(let observer) = event else { return }
        let age = owner.context.settings.drillWithin / 2
        try await DatabaseService(owner).drillDatabases(notTriedFor: age, observer: observer)
    }
}

import QuloudConfiguration
import QuloudCore
import QuloudDatabases
import QuloudDelegation
import QuloudEventLogs
import QuloudJobs
import QuloudObjects
import QuloudPresentation
import QuloudRooms
import QuloudRuntime
import QuloudSearch
import QuloudServices
import QuloudSharing

/// The one list of extensions.
package enum NodeExtensions {
    /// Each after those that it needs.
    static let all: [any WiredExtension.Type] = [
        DatabaseExtension.self, ObjectExtension.self, SharingExtension.self, EventLogExtension.self,
        RepairExtension.self,
        SearchExtension.self,
        JobExtension.self,
        RoomExtension.self,
    ]

    /// All that can be asked of a node.
    package static let operations: [any Operation.Type] =
        StorageOperations.all + [OverviewRequest.self] + all.flatMap { $0.operations }
}

/// An extension, with the way to connect it to its files and adapters.
protocol WiredExtension: NodeExtension {
    /// Other extensions.
    static var needs: [ComponentName] { get }
    static func open(_ configuration: Configuration, in environment: NodeEnvironment, beside others: ExtensionList)
        async throws -> Self
    /// Reports damage in files that the extension would otherwise read only when it needs them.
    func checkFiles(in environment: NodeEnvironment) async
    func close() async
    /// For `quloud doctor`.
    static func examine(_ configuration: Configuration) async -> [Finding]
}

extension WiredExtension {
    static var needs: [ComponentName] { [] }
    func checkFiles(in environment: NodeEnvironment) async {}
    func close() async {}
    static func examine(_ configuration: Configuration) async -> [Finding] { [] }

    /// A finding with what `work` says, or with its failure.
    static func check(_ subject: String, hint: String, _ work: () async throws -> String) async -> Finding {
        do {
            return Finding(.good, subject, try await work())
        } catch {
            return Finding(.attention, subject, Failure(explaining: error).message, hint: hint)
        }
    }
}

/// Runs one extension, which restarts when one of its keys changes.
struct ExtensionComponent: Component {
    let type: any WiredExtension.Type
    let environment: NodeEnvironment
    let list: ExtensionList
    let states: ComponentStates
    let owner: Latest<OwnerRole?>
    let services: @Sendable () -> NodeServices

    var name: ComponentName { type.component }
    var needs: [ComponentName] { type.needs }

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        let opened = try await type.open(configuration, in: environment, beside: list)
        list.set(opened, as: name)
        startup.ready()
        if environment.isDaemon {
            await opened.checkFiles(in: environment)
            await owner.follow { role in
                if role != nil { try? await states.awaitRunning(.owner) }
                await opened.run(in: services())
            }
        }
        await untilCancelled()
        list.set(nil, as: name)
        await opened.close()
    }
}

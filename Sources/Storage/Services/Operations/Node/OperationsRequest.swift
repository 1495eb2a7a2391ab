import QuloudCore
import QuloudOwner
import QuloudRuntime

/// `quloud operations`: what the daemon is working on. It reads no database, so it answers whatever else is broken.
package struct OperationsRequest: Operation {
    package static let name = "operations"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [OperationReport] {
        try node.requiredOperations().all.map { operation in
            OperationReport(operation: operation, work: node.board?.work.last { $0.operation == operation.id })
        }
    }
}

package struct OperationReport: Codable, Sendable, Equatable {
    package var operation: RunningOperation
    /// How far it is; nil while it is paused, or if it reports no progress.
    package var work: WorkReport?
}

/// `quloud operations pause`, `resume` and `cancel`. It returns once the operation has done so.
package struct ControlOperationRequest: Operation {
    package enum Order: String, Codable, Sendable, CaseIterable { case pause, resume, cancel }

    package static let name = "control-operation"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    package var order: Order
    package var id: Int

    package init(_ order: Order, _ id: Int) {
        self.order = order
        self.id = id
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RunningOperation {
        let operations = try node.requiredOperations()
        switch order {
        case .pause: return try await operations.pause(id)
        case .resume: return try operations.resume(id)
        case .cancel:
            // First, and whoever started it: the schedule would start a set that is due as soon as it is free.
            if let backup = operations.all.first(where: { $0.id == id && $0.name == BackupRequest.name }),
                let owner = try? node.owner()
            {
                owner.sets.skip(backup.subject, at: owner.context.time.now)
            }
            return try await operations.cancel(id)
        }
    }
}

extension NodeServices {
    fileprivate func requiredOperations() throws(Failure) -> OperationTable {
        guard let operations else {
            throw Failure(
                .notFound, "the daemon is not running, so it has no operations",
                hint: "start it with `systemctl start quloud`, or in the foreground with `quloud node`")
        }
        return operations
    }
}

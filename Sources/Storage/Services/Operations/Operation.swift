/// One thing that can be asked of a node. A command asks it of the running daemon over the control socket, or carries it out itself
/// when none runs. A new one is a type like this, named in `StorageOperations.all` or by its extension.
package protocol Operation: Codable, Sendable, Equatable {
    /// What came of it. Times are milliseconds since 1970-01-01 UTC, ids are lower-case hexadecimal.
    associatedtype Report: Codable, Sendable, Equatable
    /// Names it on the control socket.
    static var name: String { get }
    static var fabricNeed: FabricNeed { get }
    /// False for what only looks at the node, and is asked all the time.
    static var isListed: Bool { get }
    /// The backup set that it is about; empty for none.
    var subject: String { get }
    /// It can be stopped and run again, and then continues from what it had stored.
    var canPause: Bool { get }

    /// - Throws: any error; `Failure(explaining:)` says what it means.
    func run(in node: NodeServices, emit: @escaping Emit) async throws -> Report

    /// Throws what is wrong with it whatever the fabric does. Asked when the fabric cannot be reached: that is the better reason then.
    func check(in node: NodeServices) async throws
}

extension Operation {
    package static var isListed: Bool { true }
    package var subject: String { "" }
    package var canPause: Bool { false }

    package func check(in node: NodeServices) async throws {}
}

/// Whether an operation can do without the broker.
package enum FabricNeed: Sendable {
    case always, never
    /// What it reads may not all be on this machine.
    case ifIncomplete
}

/// Carries operations out: in the daemon, or in a command's own process.
package protocol OperationRunner: Sendable {
    /// - Throws: `Failure`.
    func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report
}

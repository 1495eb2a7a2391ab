import QuloudCore

/// A part of a node that a `Supervisor` runs.
package protocol Component<Settings>: Sendable {
    associatedtype Settings: Sendable

    var name: ComponentName { get }
    /// It runs only while these do.
    var needs: [ComponentName] { get }
    /// It starts once these have started or failed, and is independent of them from then on.
    var follows: [ComponentName] { get }

    /// Starts, reports that it is ready, works until it is cancelled, and releases what it has. It returns at once if
    /// the settings leave it nothing to do.
    func run(with settings: Settings, _ startup: Startup) async throws

    /// Applies changed settings to the running component. False has it restarted with them instead.
    func apply(_ settings: Settings, replacing old: Settings) async throws -> Bool
}

extension Component {
    package var needs: [ComponentName] { [] }
    package var follows: [ComponentName] { [] }
    package func apply(_ settings: Settings, replacing old: Settings) async throws -> Bool { false }
}

/// How a starting component reports its progress.
package struct Startup: Sendable {
    let enter: @Sendable (ComponentStates.Phase) -> Void

    package func ready() { enter(.running) }

    /// The start depends on another machine, so nothing should wait for its end.
    package func waiting(_ reason: String) { enter(.waiting(reason)) }

    /// Offers `value` in `slot`, reports that the component is ready, and runs `work` until cancelled.
    package func offer<Value>(_ value: Value, in slot: Latest<Value?>, while work: () async -> Void = {}) async {
        slot.set(value)
        ready()
        await work()
        await untilCancelled()
        slot.set(nil)
    }
}

/// A component's failure that has to end the whole node.
package struct FatalFailure: Error {
    let cause: any Error

    package init(_ cause: any Error) { self.cause = cause }
}

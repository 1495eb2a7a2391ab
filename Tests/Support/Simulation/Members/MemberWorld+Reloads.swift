import QuloudCore
import QuloudRuntime

extension MemberWorld {
    func changeLimit(of machine: MemberMachine) async throws {
        stage.log("\(machine.name) gets another limit")
        try await undisturbed(machine) { try await machine.reload { $0.limit += 1 } }
        try await expect(.reloadInPlace, "the limit applies", within: .zero) {
            machine.appliedLimit.value == machine.settings.value.limit
        }
    }

    func changeLabel(of machine: MemberMachine) async throws {
        stage.log("\(machine.name) gets another label")
        let attempts = try await backupAttempts(of: machine)
        let starts = machine.serverStarts.value
        try await machine.reload { $0.label += 1 }
        try await expect(.reloadInPlace, "the backup continues once, and the broker is left alone") {
            machine.backupAttempts.value == attempts + 1 && machine.serverStarts.value == starts
        }
    }

    func refuseChange(of machine: MemberMachine) async throws {
        stage.log("\(machine.name) gets a port that is taken")
        let old = machine.settings.value
        let outcome: Void? = try? await machine.reload { settings in
            settings.isPortTaken = true
            settings.limit += 1
        }
        try await expect(.reloadInPlace, "the change is refused, and the node runs as before", within: .zero) {
            let states = machine.process.value?.states
            return outcome == nil && machine.appliedLimit.value == old.limit && states?[.hosting] == .running
        }
    }

    func loseDisk(of machine: MemberMachine) async throws {
        stage.log("\(machine.name) loses its disk")
        let states = machine.process.value?.states
        try await undisturbed(machine) {
            machine.hasDisk.set(false)
            try await stage.clock.sleep(for: stage.draw { $0.seconds(1...300) })
            try await machine.reload { $0.limit += 1 }
            try await expect(.reloadInPlace, "only the holder has failed", within: .zero) {
                states?.failures.map(\.name) == [.holder]
            }
            machine.hasDisk.set(true)
            try await expect(.reloadInPlace, "the holder starts again", within: .seconds(40)) {
                states?[.holder] == .running
            }
        }
    }

    private func undisturbed(_ machine: MemberMachine, by event: () async throws -> Void) async throws {
        let attempts = try await backupAttempts(of: machine)
        let starts = machine.serverStarts.value
        try await event()
        try await stage.clock.sleep(for: .seconds(5))
        try await expect(.reloadInPlace, "the backup and the broker are left alone", within: .zero) {
            machine.backupAttempts.value == attempts && machine.serverStarts.value == starts
        }
    }

    /// Once the one that a reboot has started is under way.
    private func backupAttempts(of machine: MemberMachine) async throws -> Int {
        try await stage.clock.sleep(for: .seconds(1))
        return machine.backupAttempts.value
    }
}

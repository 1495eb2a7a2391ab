import QuloudCore
import QuloudRuntime
import QuloudTestKit
import Testing

@Suite struct SupervisorTests {
    /// Its settings are a number, and it cannot start with a negative one or while it is broken.
    private struct Part: Component {
        let name: ComponentName
        var needs: [ComponentName] = []
        var appliesInPlace = false
        let isBroken = Latest(false)
        let log: Latest<[String]>

        func run(with number: Int, _ startup: Startup) async throws {
            guard number >= 0, !isBroken.value else { throw Failure(.failed, "\(name) is broken") }
            log.update { $0.append("start \(name) \(number)") }
            defer { log.update { $0.append("stop \(name)") } }
            startup.ready()
            try await isBroken.wait(until: \.self)
            throw Failure(.failed, "\(name) is broken")
        }

        func apply(_ number: Int, replacing old: Int) -> Bool { appliesInPlace }
    }

    private let time = ManualTime()
    private let log = Latest<[String]>([])
    private let notes = Latest<[Note]>([])

    private func start(_ parts: Part...) async throws -> (Supervisor<Int>, ComponentStates) {
        let states = ComponentStates(time)
        let supervisor = Supervisor(parts, settings: 0, states: states, time: time) { [notes] note in
            notes.update { $0.append(note) }
        }
        try await states.awaitStart()
        return (supervisor, states)
    }

    /// A daemon takes commands a moment before it has a supervisor.
    @Test(arguments: ComponentName.allCases)
    func noComponentIsOffBeforeTheSupervisorSaysSo(_ name: ComponentName) async throws {
        let states = ComponentStates(time)
        #expect(throws: Failure.starting) { try states.isRunning(name) }

        let command = Task {
            try await states.awaitChanges(patience: .seconds(20))
            return try states.isRunning(name)
        }
        let supervisor = Supervisor([Part(name: .owner, log: log)], settings: 0, states: states, time: time) { _ in }
        #expect(try await command.value == (name == .owner))
        await supervisor.stop()
    }

    @Test func componentsStartInOrderAndStopInReverse() async throws {
        let (supervisor, _) = try await start(
            Part(name: .links, log: log), Part(name: .owner, needs: [.links], log: log))
        await supervisor.stop()
        #expect(log.value == ["start links 0", "start owner 0", "stop owner", "stop links"])
    }

    @Test func aFailureBlocksOnlyThoseThatNeedTheComponentAndEndsByItself() async throws {
        let links = Part(name: .links, log: log)
        links.isBroken.set(true)
        let (supervisor, states) = try await start(
            links, Part(name: .owner, needs: [.links], log: log), Part(name: .page, log: log))
        #expect(states[.page] == .running && states[.owner] == .blocked(by: .links))
        #expect(throws: Failure(.failed, "links is broken")) { try states.isRunning(.owner) }

        await time.waitForSleepers(1)
        links.isBroken.set(false)
        time.advance(by: .seconds(1))
        try await states.awaitRunning(.owner)
        #expect(states.failures.isEmpty)
        await supervisor.stop()
        #expect(notes.value.map(\.event) == [.componentFailed, .componentRecovered])
    }

    @Test func newSettingsRestartOnlyWhatCannotApplyThem() async throws {
        let (supervisor, _) = try await start(
            Part(name: .page, log: log), Part(name: .broker, log: log),
            Part(name: .hosting, needs: [.broker], log: log),
            Part(name: .owner, appliesInPlace: true, log: log))
        #expect(try await supervisor.reconfigure(1, affecting: [.broker, .owner]) == [.broker, .hosting])
        #expect(log.value.suffix(4) == ["stop hosting", "stop broker", "start broker 1", "start hosting 1"])
        await supervisor.stop()
    }

    @Test func settingsThatBreakAComponentAreTakenBack() async throws {
        let (supervisor, states) = try await start(Part(name: .broker, log: log))
        await #expect(throws: Failure(.failed, "broker is broken")) {
            try await supervisor.reconfigure(-1, affecting: [.broker])
        }
        #expect(supervisor.settings == 0 && states[.broker] == .running)
        await supervisor.stop()
    }
}

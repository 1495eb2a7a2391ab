import Glibc
import QuloudSystem
import QuloudTestKit
import Testing

/// Two machines on a network that nobody else is on, each with a D-Bus and an Avahi daemon of its own. The process that makes them
/// is a program on the first: libdbus asks for the address of the bus once in a process, so each test has its own.
final class TwoMachines {
    enum Machine: String, CaseIterable { case here, there }
    struct Failure: Error, CustomStringConvertible { let description: String }

    private static let path = "PATH=/usr/sbin:/usr/bin:/sbin:/bin"
    /// A network of one's own; who is not root needs to be somebody who may have one, too.
    private static let unshare =
        ["unshare", "--net", "--mount"] + (geteuid() == 0 ? [] : ["--user", "--map-current-user", "--keep-caps"])

    private let folder: TestFolder
    private var children: [ChildProcess] = []
    /// The first machine's daemon; the second's ends with it.
    private var daemon: ChildProcess?

    static func arePossible() async -> Bool {
        let attempt = """
            for program in dbus-daemon avahi-daemon avahi-publish setpriv ip; do command -v $program || exit 1; done
            exec \(unshare.joined(separator: " ")) mount -t tmpfs none /run
            """
        let ended = try? await CapturedRun.run(
            "/bin/sh", ["-c", attempt], environment: [path], timeout: .seconds(10))
        return ended?.exit == .code(0)
    }

    /// Their buses run at once, their daemons and the network only after `startDaemons`.
    static func with(_ body: (TwoMachines) async throws -> Void) async throws {
        let machines = try await TwoMachines()
        defer { for child in machines.children + [machines.daemon].compactMap(\.self) { child.end() } }
        try await body(machines)
    }

    private init() async throws {
        folder = try TestFolder()
        setenv("DBUS_SYSTEM_BUS_ADDRESS", bus(.here), 1)
        for machine in Machine.allCases {
            try folder.write("\(machine)-bus.conf", Self.busConfiguration(bus(machine)))
            try folder.write("\(machine).conf", "[server]\nhost-name=\(machine)\n[publish]\npublish-workstation=no\n")
            children.append(
                try await spawn(
                    [
                        "dbus-daemon", "--nofork", "--nopidfile", "--print-address",
                        "--config-file=\(folder.path)/\(machine)-bus.conf",
                    ], log: "\(machine)-bus.log", until: "unix:path"))
        }
        try folder.write("machine.sh", Self.script)
        // The daemon looks for its user by name.
        try folder.write("passwd", "avahi:x:\(getuid()):\(getgid())::/:/bin/false\n")
        try folder.write("group", "avahi:x:\(getgid()):\n")
    }

    func startDaemons() async throws {
        daemon = try await spawn(
            Self.unshare + ["sh", "\(folder.path)/machine.sh", folder.path, "here", "1"], log: "here.log",
            until: "startup complete")
        try await eventually("there.log: \(folder.read("there.log"))") {
            folder.read("there.log").contains("startup complete")
        }
    }

    func stopDaemons() async {
        daemon?.signal(SIGTERM)
        _ = await daemon?.wait()
    }

    /// It keeps its connections and answers nothing.
    func freezeDaemon() { daemon?.signal(SIGSTOP) }
    func thawDaemon() { daemon?.signal(SIGCONT) }

    /// Has a stranger's program announce a service, and waits until it has.
    func announce(
        _ name: String, type: String = "_quloud._tcp", port: UInt16, _ texts: [String], on machine: Machine = .there
    ) async throws {
        children.append(
            try await spawn(
                ["avahi-publish", "-s", name, type, "\(port)"] + texts, log: "\(port).log",
                until: "Established", bus: bus(machine)))
    }

    private func bus(_ machine: Machine) -> String { "unix:path=\(folder.path)/\(machine).bus" }

    private func spawn(
        _ command: [String], log: String, until word: String, bus: String = ""
    ) async throws -> ChildProcess {
        let output = open("\(folder.path)/\(log)", O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0o600)
        defer { close(output) }
        let child = try await ChildProcess.spawn(
            "/usr/bin/env", command, environment: [Self.path, "DBUS_SYSTEM_BUS_ADDRESS=\(bus)"], output: output)
        do {
            try await eventually(command[0]) { folder.read(log).contains(word) }
        } catch {
            child.end()
            throw Failure(description: "\(command): \(folder.read(log))")
        }
        return child
    }

    private static func busConfiguration(_ address: String) -> String {
        """
        <!DOCTYPE busconfig PUBLIC "-//freedesktop//DTD D-Bus Bus Configuration 1.0//EN"
          "http://www.freedesktop.org/standards/dbus/1.0/busconfig.dtd">
        <busconfig>
          <listen>\(address)</listen>
          <auth>EXTERNAL</auth>
          <policy context="default">
            <allow own="*"/>
            <allow send_destination="*" eavesdrop="true"/>
            <allow eavesdrop="true"/>
          </policy>
        </busconfig>
        """
    }

    /// Runs in a network of its own and becomes the daemon. The first machine makes the second, and the cable between them.
    private static let script = """
        set -e
        cd "$1"
        mount --bind passwd /etc/passwd
        mount --bind group /etc/group
        mount -t tmpfs none /run
        mkdir /run/avahi-daemon
        ip link set lo up
        if [ "$2" = here ]; then
            unshare --net --mount sh machine.sh "$1" there 2 >there.log 2>&1 &
            until ip link add lan type veth peer name lan netns $! 2>/dev/null; do sleep 0.02; done
        fi
        until ip link set lan up 2>/dev/null; do sleep 0.02; done
        ip address add "10.77.0.$3/24" dev lan
        ip address add "fd77::$3/64" dev lan nodad
        export DBUS_SYSTEM_BUS_ADDRESS="unix:path=$1/$2.bus"
        exec setpriv --pdeathsig KILL \\
            avahi-daemon --no-drop-root --no-chroot --no-rlimits --no-proc-title -f "$1/$2.conf"
        """
}

extension Trait where Self == ConditionTrait {
    static var twoMachines: Self {
        .enabled("needs dbus, avahi-daemon, avahi-utils, iproute2, and a user who may make a network of their own") {
            await TwoMachines.arePossible()
        }
    }
}

/// Waits until `condition` holds, for half a minute at most.
func eventually(_ what: String, _ condition: () async throws -> Bool) async throws {
    let deadline = ContinuousClock.now + .seconds(30)
    while try await !condition() {
        guard .now < deadline else { throw TwoMachines.Failure(description: "waited in vain: \(what)") }
        try await Task.sleep(for: .milliseconds(20))
    }
}

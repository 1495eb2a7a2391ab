import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudNetwork
import QuloudPresentation
import QuloudReachability
import QuloudServices
import QuloudSystem

/// Looks at everything that a node needs before it can run, and changes nothing. What it meets with when it runs, `status` tells.
struct Doctor: Sendable {
    let configuration: Configuration
    let file: String?

    private var directory: DataDirectory { configuration.directory }

    func examine() async -> [Finding] {
        let broker =
            configuration.needsNoBroker
            ? [Finding(.good, "broker", "not needed: this node has own stores and no network")]
            : await examineBroker()
        let files = Surroundings(configuration: configuration, directory: directory).wrongFiles()
        let sets = await examineSets()
        let store = await examineStore()
        let warnings = configuration.warnings.map { Finding(.note, "configuration", $0.description) }
        let parts: [[Finding]] = [
            [configurationFinding], warnings, SiteAdvice.findings(configuration), user, keys, files, sets, disk, store,
            congestionControl,
            broker, network, clock, volumes, distribution, await examineExtensions(),
        ]
        return parts.flatMap { $0 }
    }

    /// Without its key the node cannot log in, which says nothing of the broker.
    private func examineBroker() async -> [Finding] {
        guard directory.nodeKeyFault == nil else { return [] }
        return await NATSProvider.examine(configuration, directory: directory, isRunning: isRunning)
    }

    private func examineExtensions() async -> [Finding] {
        var findings: [Finding] = []
        for one in NodeExtensions.all { findings += await one.examine(configuration) }
        return findings
    }

    /// A daemon with links knows more, and `quloud doctor` asks it instead.
    private var network: [Finding] {
        guard !RescuedNode.isHere(configuration) else { return [RescuedNode.finding] }
        let isHost = configuration.fabric.broker == .embedded && configuration.broker.isShared
        guard isHost || directory.hasJoined, !configuration.isBrokerOnLoopback else { return [] }
        guard !isRunning || !configuration.links.enabled else { return [] }
        let links =
            configuration.links.enabled
            ? Finding(.note, "links", "not checked, because the daemon is not running")
            : Finding(
                .note, "links", "direct links are off: the broker relays all data, and restores need it",
                hint: "to turn them on, run `quloud config set links.enabled true`")
        return isHost ? [links] + brokerAddress : [links]
    }

    private var brokerAddress: [Finding] {
        // Otherwise only the daemon knows the address that invitations give.
        guard let port = HostAndPort(configuration.broker.listen, allowingPortZero: false)?.port,
            !configuration.links.mapsPorts || !configuration.broker.publicHost.isEmpty
        else { return [] }
        var facts = ReachabilityFacts(configuration, linkPort: nil, brokerPort: port)
        do throws(Errno) {
            facts.interfaces = try Interfaces.read()
        } catch {
            return [Finding(.note, "network", "cannot determine this machine's addresses: \(error)")]
        }
        return facts.advice.brokerFinding.map { [$0] } ?? []
    }

    private var configurationFinding: Finding {
        guard let file else {
            return Finding(
                .note, "configuration", "no configuration file found; using the defaults",
                hint: "run `quloud init` to create one")
        }
        let isEmptied =
            ConfigurationCopy.read(file)?.bytes.isEmpty == true
            && FileAccess.exists(ConfigurationCopy(in: directory).path)
        guard !isEmptied else {
            return Finding(.attention, "configuration", "\(file) is empty", hint: "run `quloud fix`")
        }
        return Finding(.good, "configuration", file)
    }

    private var keys: [Finding] {
        guard directory.hasNode || directory.hadNode else {
            return [
                Finding(
                    .attention, "keys", "no node found in \(directory.path)", hint: "run `quloud init` to create one")
            ]
        }
        let node = directory.nodeKeyFault.map { Finding("keys", $0) } ?? finding(of: directory.nodeKey, as: .node)
        guard configuration.owner.enabled else { return [node] }
        let owner = directory.ownerKeyFault.map { Finding("keys", $0) } ?? ownerKey
        return [node, owner] + [directory.catalogFault].compactMap { $0.map { Finding("catalog", $0) } }
    }

    /// Looks as a backup does: with the node's capabilities, and without waiting for ever on a dead mount.
    private func examineSets() async -> [Finding] {
        let tree = FileSourceTree(timeout: configuration.owner.readTimeout)
        var findings: [Finding] = []
        for set in configuration.backups {
            for path in set.paths {
                do throws(TreeError) {
                    _ = try await tree.entry(at: try await tree.resolve(Array(path.utf8)))
                } catch {
                    let fault = error.kind == .vanished ? "does not exist" : "cannot be read: \(error)"
                    findings.append(
                        Finding(
                            .attention, "backups", "\(path) in backup set \(set.name) \(fault)",
                            hint: "check that it is mounted, and spelled correctly in the set's [[backup]] section"))
                }
            }
        }
        return findings
    }

    private var ownerKey: Finding {
        let file = OwnerKeyFile(path: directory.ownerKey)
        guard (try? file.isLocked) == true else { return finding(of: directory.ownerKey, as: .owner) }
        let passphrase = PassphraseSource(configuration)
        guard passphrase.file == nil else {
            do { try passphrase.check(file) } catch { return Finding("keys", Failure(explaining: error)) }
            return Finding(.good, "keys", "\(directory.ownerKey) is protected by a passphrase")
        }
        return Finding(
            .note, "keys", "\(directory.ownerKey) is protected by a passphrase, which the node needs at startup",
            hint: "it starts unattended with [owner] passphrase_file, or the systemd credential "
                + PassphraseSource.credential)
    }

    private func finding(of path: String, as kind: SecretFile) -> Finding {
        do {
            _ = try kind.read(path)
            return Finding(.good, "keys", "\(path) is readable only by its owner")
        } catch {
            return Finding("keys", Failure(explaining: error))
        }
    }

    private var disk: [Finding] {
        var findings: [Finding] = []
        for path in Set([directory.path, directory.blobs(configuration.holder)]).sorted() where access(path, F_OK) == 0
        {
            findings.append(fileSystem(of: path))
            findings.append(room(at: path))
        }
        return findings
    }

    /// Asked of the files: the index is not to be opened beside a node that runs.
    private func examineStore() async -> [Finding] {
        guard configuration.holder.enabled, directory.hasNode, !configuration.needsNoBroker else { return [] }
        if let bucket = ConfiguredBucket(configuration.holder) { return [await bucket.examine(directory)] }
        let blobs = directory.blobs(configuration.holder)
        do {
            try configuration.requireBucket()
            guard let id = try StoreOpening(directory: directory, blobs: blobs).inspect() else {
                return [Finding(.good, "store", "none yet; the node creates one in \(blobs) when it first starts")]
            }
            return [Finding(.good, "store", "\(blobs) contains the expected store (\(id.short))")]
        } catch {
            return [Finding("store", Failure(explaining: error))]
        }
    }

    private func fileSystem(of path: String) -> Finding {
        guard let kind = try? FileSystemKind.detect(at: Array(path.utf8)) else {
            return Finding(.note, "disk", "\(path): cannot determine the file system type")
        }
        guard let reason = kind.unsafeForIndex else { return Finding(.good, "disk", "\(path) is on \(kind)") }
        let severity: Finding.Severity = configuration.holder.allowUnsafeFilesystem ? .note : .attention
        return Finding(
            severity, "disk", "\(path) is on an unsafe file system (\(kind)): \(reason)",
            hint: "move it to a local disk")
    }

    private func room(at path: String) -> Finding {
        var status = statvfs()
        guard statvfs(path, &status) == 0 else {
            return Finding(.note, "disk", "\(path): cannot determine the free space")
        }
        let free = Int(clamping: UInt64(status.f_bavail) * UInt64(status.f_frsize))
        let reserve = configuration.holder.reserveFree
        let text = "\(path): \(HumanText.bytes(free)) free"
        guard configuration.holder.enabled, configuration.holder.store.isEmpty, free < reserve else {
            return Finding(.good, "disk", text)
        }
        return Finding(
            .note, "disk", text + ", less than [holder] reserve_free; the node accepts no new chunks",
            hint: "free up space, or lower reserve_free")
    }

    private var isRunning: Bool { access(directory.controlSocket, F_OK) == 0 }

    /// What root may read, the node's own user may not.
    private var user: [Finding] {
        var status = stat()
        guard geteuid() == 0, stat(directory.path, &status) == 0, status.st_uid != 0 else { return [] }
        let name = getpwuid(status.st_uid).map { String(cString: $0.pointee.pw_name) } ?? "#\(status.st_uid)"
        return [
            Finding(
                .note, "user",
                "the node belongs to user \(name); checking it as root can miss permission problems",
                hint: "sudo -u \(name) quloud doctor")
        ]
    }

    /// A running node reports this in its status.
    private var volumes: [Finding] {
        var machine = MachineStatus()
        machine.foldersOutsideVolumes = isRunning ? nil : Container.foldersOutsideVolumes(configuration)
        return machine.volumes.map { [$0] } ?? []
    }

    /// After an upgrade of the system, the package keeps running on libraries that get no more fixes.
    private var distribution: [Finding] {
        func major(_ path: String) -> Int? {
            let text = (try? BoundedFile.read(path, sizeMax: 256)).map { String(decoding: $0, as: UTF8.self) }
            return text.flatMap { Int($0.prefix(while: \.isNumber)) }
        }
        guard OwnProgram.bundle == nil, let built = major("/usr/lib/quloud/debian-version"),
            let running = major("/etc/debian_version"), built < running
        else { return [] }
        return [
            Finding(
                .note, "package",
                "this package is for Debian \(built), and its libraries get no updates on Debian \(running)",
                hint: "install the package for Debian \(running) over it")
        ]
    }

    private var congestionControl: [Finding] {
        let path = Array("/proc/sys/net/ipv4/tcp_allowed_congestion_control".utf8)
        guard !configuration.isBrokerOnLoopback,
            let allowed = try? FileDescriptor.open(path, O_RDONLY).readToEnd(sizeMax: 4096),
            allowed.firstRange(of: "bbr".utf8) == nil
        else { return [] }
        return [
            Finding(
                .note, "network",
                "the kernel does not offer BBR, so transfers are slower on a line that loses packets",
                hint: "run `modprobe tcp_bbr` as root, outside any container, then restart the node")
        ]
    }

    /// Whether it agrees with others' clocks, the owner knows.
    private var clock: [Finding] {
        guard SystemTime().now < FabricKeys.earliest else { return [] }
        return [
            Finding(
                .attention, "clock", "the clock is set to a date before 2026",
                hint: "set the clock, for example with `timedatectl set-ntp true`")
        ]
    }
}

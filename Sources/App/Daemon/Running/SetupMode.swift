import Glibc
import QuloudConfiguration
import QuloudControl
import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudRuntime
import QuloudServices
import QuloudSystem
import Synchronization

/// `quloud node` without a configuration: serves only the setup wizard, until there is a node.
package struct SetupMode: Sendable {
    /// What the node takes over, so that the browser stays signed in and the port is never free.
    package struct Handover: Sendable {
        let access: Access
        let page: PageHost
        let directory: String
    }

    /// Where the configuration belongs.
    let file: String
    let environment: [String: String]
    private let paths: ConfigurationPaths
    private let directory: DataDirectory
    let defaults: Configuration

    /// Long enough to install in the evening and go on in the morning.
    private static let linkGoodFor = Duration.seconds(86_400)

    package init(file: String, environment: [String: String], paths: ConfigurationPaths) throws {
        (self.file, self.environment, self.paths) = (file, environment, paths)
        // A laptop has to reach it, unless the environment says otherwise.
        var environment = environment
        let listen = environment["QULOUD_PAGE_LISTEN"] ?? "0.0.0.0:7856"
        environment["QULOUD_PAGE_LISTEN"] = listen
        if HostAndPort(listen, allowingPortZero: true)?.isLoopback == false {
            environment["QULOUD_PAGE_OWN_CERTIFICATE"] = environment["QULOUD_PAGE_OWN_CERTIFICATE"] ?? "true"
        }
        defaults = try Configuration.resolve(environment: environment, paths: paths)
        directory = DataDirectory(path: defaults.node.dataDirectory)
    }

    package var log: Configuration.Log { defaults.log }
    /// Keys are there although the configuration is not.
    package var findsKeys: Bool { directory.hasNode && !directory.isSettingUp }
    package var isNeeded: Bool { !FileAccess.exists(file) || awaitsRecovery }

    var keysWithoutFile: Failure {
        Failure(
            .failed, "a node already exists in \(directory.path), but \(file) is missing",
            hint: "run `quloud fix`")
    }

    // MARK: A recovery in two steps

    private var recoveryMark: String { directory.path + "/awaiting-recovery" }

    /// The wizard has joined a network, and the owner is not back yet.
    var awaitsRecovery: Bool {
        FileAccess.exists(recoveryMark) && FileAccess.exists(file) && findsKeys
            && (!directory.hasOwner || directory.isRecovering)
    }

    func setAwaitsRecovery(_ value: Bool) throws {
        guard value else { return _ = try AtomicFile.remove(Array(recoveryMark.utf8)) }
        try AtomicFile.write([], to: Array(recoveryMark.utf8), permissions: 0o600, replacing: true)
    }

    func configuration(_ overrides: [ConfigurationOverride]) throws -> Configuration {
        guard FileAccess.exists(file) else {
            let configuration = try Configuration.resolve(environment: environment, overrides: overrides, paths: paths)
            try configuration.refuseFirstRelease()
            return configuration
        }
        return try ConfigurationLoader.load(config: file, environment: environment, overrides: overrides, paths: paths)
            .configuration
    }

    // MARK: Running

    /// - Parameter announce: gets the first link; nil once a password has been set.
    /// - Returns: nil if the process is to end instead of running the node.
    package func run(
        logger: Logger, isStopped: @escaping @Sendable () -> Bool, announce: (PageInvitation?) -> Void
    ) async throws -> Handover? {
        let contact = SetupContact(file: file)
        try directory.create()
        try DataDirectory(path: contact.folder).create()
        guard !contact.isServed else {
            throw Failure(
                .locked, "another process is waiting to set up \(file)", hint: "run `quloud page` for its link")
        }
        let access = directory.pageAccess()
        let page = await PageHost(defaults.page, in: directory, access: access, hasSocket: false, logger: logger)
        let wizard = BrowserSetup(self, page: defaults.page, login: access.login, logger: logger)
        guard let invite = page.invite(goodFor: Self.linkGoodFor),
            (try? page.serve(SetupStage(), firstRun: wizard) { defaults.node.shownName }) != nil
        else {
            throw Failure(
                .notFound, "there is no configuration at \(file), and the web UI cannot be served for the setup",
                hint: "set QULOUD_PAGE_LISTEN to a free address, or run `quloud init`")
        }
        let dismissed = Promise<Void>()
        let control = try ControlServer(
            path: contact.socket, service: SetupStage(invite: invite) { dismissed.fulfil(.success(())) },
            operations: NodeExtensions.operations)
        if directory.hadNode, !FileAccess.exists(file) {
            logger.tell(.configurationRefused, "cannot start the node", because: keysWithoutFile)
        }
        announce(access.login.hasPassword ? nil : invite())
        ServiceManager.tellReady()
        // Under systemd, the commands go on with `systemctl start`, perhaps after changing the file.
        var isEnding: Bool { isStopped() || dismissed.current != nil && ServiceManager.isPresent }
        while !isEnding, !wizard.isOver, wizard.isBusy || isNeeded || contact.isVisited {
            try? await Task.sleep(for: .milliseconds(200))
        }
        await wizard.cancel()
        await page.stop()
        await control.drain()
        return isEnding ? nil : Handover(access: access, page: page, directory: directory.path)
    }
}

/// Answers commands while there is no node.
private struct SetupStage: OperationRunner {
    var invite: (@Sendable () -> PageInvitation)?
    var dismiss: (@Sendable () -> Void)?

    func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
        if operation is ReloadRequest { dismiss?() }
        guard operation is OpenPageRequest, let report = invite?() as? Wanted.Report else { throw PageService.notSetUp }
        return report
    }
}

import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudServices
import QuloudSystem

/// What a command finds when it is called: options, environment, working directory, and where to say things.
struct Session: Sendable {
    let output: Output
    let environment: [String: String]
    let paths: ConfigurationPaths
    /// Where relative paths start.
    let workingDirectory: RawText

    var options: GlobalOptions { output.options }

    /// What "~" means on the command line. Under sudo that is the home of the calling user, as it is without quotes.
    var home: HomeFolder {
        let caller = environment["SUDO_USER"].flatMap { getpwnam($0)?.pointee.pw_dir }.map { String(cString: $0) }
        return HomeFolder(caller ?? paths.home)
    }

    /// Of this process.
    init(_ options: GlobalOptions) {
        let environment = Environment.all()
        self.init(
            Output(options), environment: environment, paths: .current(environment: environment),
            workingDirectory: RawText(bytes: ConfigurationPaths.workingDirectory()))
    }

    init(
        _ output: Output, environment: [String: String], paths: ConfigurationPaths, workingDirectory: RawText
    ) {
        self.output = output
        self.environment = environment
        self.paths = paths
        self.workingDirectory = workingDirectory
    }

    /// A path or pattern that is relative to a snapshot or a backed-up folder, with "~/" expanded.
    func expanded(_ pattern: RawText) -> RawText { RawText(bytes: home.expanding(pattern: pattern.bytes)) }

    /// What is in a small text file.
    func text(in file: RawText) throws(FileReadError) -> String {
        let path = String(decoding: absolute(file).bytes, as: UTF8.self)
        return TextFile.text(try BoundedFile.read(path, sizeMax: 64 << 10))
    }

    /// The absolute path of a file that is about to be written. Throws if it exists.
    func newFile(_ path: RawText) throws(Failure) -> RawText {
        let target = absolute(path)
        guard access(target.text, F_OK) != 0 else {
            throw Failure(.failed, "\(target) already exists", hint: "choose another file name")
        }
        return target
    }

    /// `path` from the working directory, without "." in it. ".." stays: only the file system knows what it means.
    func absolute(_ path: RawText) -> RawText {
        let slash = UInt8(ascii: "/")
        let path = RawText(bytes: home.expanding(path: path.bytes))
        let whole = path.starts(with: "/") ? path.bytes : workingDirectory.bytes + [slash] + path.bytes
        let parts = whole.split(separator: slash).filter { $0 != [UInt8(ascii: ".")] }
        return RawText(bytes: [slash] + parts.joined(separator: [slash]))
    }
}

// MARK: - Configuration

extension Session {
    /// The configuration of the node that is here.
    ///
    /// - Parameter missing: the error for a machine that has no node.
    /// - Throws: `Failure` with `.notFound` when there is no configuration file.
    func existingNode(else missing: Failure? = nil) throws -> LoadedConfiguration {
        guard let file = try locate() else {
            throw lostConfiguration(usualFile) ?? missing
                ?? Failure(
                    .notFound, "no configuration file was found",
                    hint:
                        "run `quloud init` or `quloud join` to set up a node, `quloud recover` to replace a lost one, "
                        + "or specify the file with --config FILE")
        }
        guard let loaded = try loadIfThere(file, []) else {
            throw Failure(
                .notFound, "the configuration file \(file) does not exist",
                hint:
                    "run `quloud init --config \(Wording.argument(file))` to set up a node, or specify another file with --config FILE; "
                    + "if a node has lost it, run `quloud fix --config \(Wording.argument(file))`"
            )
        }
        return loaded
    }

    private func lostConfiguration(_ file: String) -> Failure? {
        let defaults = try? Configuration.resolve(environment: environment, paths: paths)
        return defaults.flatMap { QuloudNode.lostConfiguration(file, of: $0) }
    }

    /// Where that is.
    func existingFile() throws -> String { try locate() ?? usualFile }

    /// The way to a process that waits for that file to be made.
    var setupContact: SetupContact? { (try? existingFile()).map(SetupContact.init) }

    /// The configuration for a node that may not be there yet, and the file where it is or belongs.
    func nodeToBe(
        overriding overrides: [ConfigurationOverride]
    ) throws -> (configuration: Configuration, file: String) {
        let file = try locate() ?? usualFile
        let wanted = try configuration(in: file, overrides)
        if overrides.contains(where: { $0.key == "node.data_dir" }), let own = try? loadIfThere(file, []) {
            try QuloudNode.refuseSharing(file, of: own.configuration, with: wanted)
        }
        return (wanted, file)
    }

    /// The same for a new node, whose file is the named one or the usual one, whatever else lies around.
    ///
    /// - Parameter replacing: Whether the file will be replaced, and so says nothing.
    func newNode(
        overriding overrides: [ConfigurationOverride], replacing: Bool
    ) throws -> (configuration: Configuration, file: String) {
        let isNamed = options.config != nil || environment["QULOUD_CONFIG"]?.isEmpty == false
        let file = isNamed ? try locate() ?? usualFile : usualFile
        return (try configuration(in: replacing ? nil : file, overrides), file)
    }

    /// Whether there is a configuration in `file` by which the owner here may back up.
    func writesHistory(in file: String) throws -> Bool {
        try loadIfThere(file, []).map { !$0.configuration.owner.readOnly } ?? false
    }

    /// Where a configuration is put when nothing is said.
    var usualFile: String {
        paths.isOfMachine ? ConfigurationPaths.machineFile : paths.absolute("~/.config/quloud/node.toml", from: "/")
    }

    /// " --config FILE" where a command called from here would otherwise use another file, or none.
    func flag(for file: String) -> String {
        let found = try? ConfigurationLoader.locate(config: nil, environment: environment, paths: paths)
        return found == file ? "" : " --config \(file)"
    }

    private func locate() throws -> String? {
        try ConfigurationLoader.locate(config: options.config, environment: environment, paths: paths)
    }

    private func configuration(in file: String?, _ overrides: [ConfigurationOverride]) throws -> Configuration {
        if let file, let loaded = try loadIfThere(file, overrides) { return loaded.configuration }
        let configuration = try Configuration.resolve(environment: environment, overrides: overrides, paths: paths)
        try configuration.refuseFirstRelease()
        return configuration
    }

    /// nil when `file` is not there.
    private func loadIfThere(
        _ file: String, _ overrides: [ConfigurationOverride]
    ) throws -> LoadedConfiguration? {
        do {
            let loaded = try ConfigurationLoader.load(
                config: file, environment: environment, overrides: overrides, paths: paths)
            try loaded.configuration.refuseFirstRelease()
            return loaded
        } catch let error as FileReadError where error.path == file && error.reason == .system(ENOENT) {
            return nil
        }
    }
}

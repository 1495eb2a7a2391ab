import FoundationEssentials
import QuloudCore

/// All that rclone needs to reach one remote: its options, those of the remotes that it wraps, and the files that they
/// name. The node keeps this as one file, an rclone.conf with the content of each named file in place of its path.
package struct RemoteSettings: Sendable, Equatable {
    private var file = RcloneFile()

    private static let inline = "base64:"
    /// As for any file with a secret, less some room for tokens that grow.
    private static let sizeMax = 56 << 10

    /// Takes a remote out of a user's configuration.
    /// - Parameters:
    ///   - source: the name of the configuration, for errors.
    ///   - read: returns the content of a file that it names.
    package init(
        _ remote: String, in bytes: [UInt8], from source: String, read: (String) throws(Failure) -> [UInt8]
    ) throws(Failure) {
        let all = RcloneFile(bytes)
        guard !all.isEncrypted else {
            throw Failure(
                .usage, "the rclone configuration in \(source) is encrypted",
                hint: "save the output of `rclone config show` in a private file, name that with --credentials, "
                    + "and delete it afterwards")
        }
        var wanted = [remote]
        while let name = wanted.popLast() {
            guard file.sections[name] == nil else { continue }
            guard let options = all.sections[name] else {
                let known = all.sections.keys.sorted().prefix(20).map { $0.plain(sizeMax: 64) }.joined(separator: ", ")
                throw Failure(
                    .notFound, "\(source) has no remote named \(name)" + (known.isEmpty ? "" : ", only \(known)"),
                    hint: "set it up with `rclone config`, or name another configuration with --credentials FILE")
            }
            wanted += try take(options, of: name, read: read)
        }
        guard file.bytes.count <= Self.sizeMax else {
            throw Failure(
                .usage, "remote \(remote) and the files that it names are too large",
                hint: "give it a known_hosts_file that has only its own server")
        }
    }

    /// Reads the node's copy by the same rules, because an intruder may have chosen what a recovery brings back.
    package init(_ remote: String, copy bytes: [UInt8], from source: String) throws(Failure) {
        try self.init(remote, in: bytes, from: source) { _ throws(Failure) in
            throw Failure(
                .usage, "\(source) names other files, so it is not a copy that the node has made",
                hint: "run `quloud stores edit NAME --credentials FILE`")
        }
    }

    /// Returns the remotes that it wraps.
    private mutating func take(
        _ options: RcloneFile.Options, of name: String, read: (String) throws(Failure) -> [UInt8]
    ) throws(Failure) -> [String] {
        func refusal(_ key: String, _ text: String) -> Failure {
            Failure(
                .usage, "cannot use remote \(name): its option \(key.plain(sizeMax: 40)) \(text)",
                hint: "set up a remote without that with `rclone config`")
        }
        var (kept, wrapped) = (options, [String]())
        for (key, value) in options.sorted(by: { $0.key < $1.key }) {
            switch RemoteOptionRule(key, value: value) {
            case .kept: break
            case .dropped: kept[key] = nil
            case .refused(let text): throw refusal(key, text)
            case .file:
                guard Self.content(of: value) == nil, value != "none" else { break }
                kept[key] = Self.inline + Data(try read(value)).base64EncodedString()
            case .remotes:
                for path in RemoteOptionRule.paths(in: key, value, type: options["type"]) {
                    guard let address = RemoteAddress(inRclone: path) else {
                        throw refusal(key, "is not of the form REMOTE:PATH")
                    }
                    wrapped.append(address.remote)
                }
            }
        }
        if let (text, hint) = RemoteOptionRule.obstacle(in: options) {
            throw Failure(.usage, "remote \(name) \(text)", hint: hint)
        }
        file.sections[name] = kept
        return wrapped
    }

    private static func content(of value: String) -> [UInt8]? {
        value.hasPrefix(inline) ? Data(base64Encoded: String(value.dropFirst(inline.count))).map { Array($0) } : nil
    }

    /// The node's copy.
    package var bytes: [UInt8] { file.bytes }

    /// Host names or URLs; empty for a cloud drive, which has its address built in.
    package var servers: [String] { file.sections.values.compactMap { $0["host"] ?? $0["url"] ?? $0["endpoint"] } }

    var secrets: [String] {
        file.sections.values.flatMap { $0.filter { !RemoteOptionRule.isPublic($0.key) }.values }
            .filter { $0.count >= 6 }
    }

    var hasRenewedOptions: Bool {
        file.sections.values.contains { $0.keys.contains(where: RemoteOptionRule.isRenewed) }
    }

    /// With the tokens from the file that rclone has rewritten. Nothing else in there is trusted.
    package func renewed(from rewritten: [UInt8]) -> RemoteSettings {
        var new = self
        for (name, options) in RcloneFile(rewritten).sections where file.sections[name] != nil {
            for (key, value) in options
            where RemoteOptionRule.isRenewed(key) && RemoteOptionRule(key, value: value) == .kept {
                new.file.sections[name]?[key] = value
            }
        }
        return new.bytes.count <= 64 << 10 ? new : self
    }

    /// The files for rclone's folder, by name. The configuration has the store's own folder as the remote `alias`.
    func files(for address: RemoteAddress, as alias: String, in folder: String) -> [String: [UInt8]] {
        var (configuration, files) = (file, [String: [UInt8]]())
        for (name, options) in file.sections {
            for (key, value) in options where RemoteOptionRule(key, value: value) == .file {
                guard let content = Self.content(of: value) else { continue }
                configuration.sections[name]?[key] = "\(folder)/file\(files.count)"
                files["file\(files.count)"] = content
            }
            guard options["type"] == "sftp" else { continue }
            // Otherwise rclone runs commands on the server, and fails where it may not set times.
            let plain = ["shell_type": "none", "disable_hashcheck": "true", "set_modtime": "false"]
            configuration.sections[name]?.merge(plain) { $1 }
        }
        configuration.sections[alias] = ["type": "alias", "remote": "\(address.remote):\(address.path)"]
        files[RcloneSandbox.configuration] = configuration.bytes
        return files
    }
}

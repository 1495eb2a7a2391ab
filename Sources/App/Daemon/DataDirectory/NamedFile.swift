import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudServices

/// A file that the owner's settings depend on. This is the one list of them, for saving them and for bringing them back.
struct NamedFile: Sendable {
    let name: SavedFiles.Name
    let path: String
    /// For messages, such as "the token of channel phone".
    let purpose: String
    /// Where a recovery puts it: always in the data directory, because an intruder can choose the saved paths.
    let home: String
    /// The key that names it, in the section with that index. A database password has none.
    let setting: (key: String, among: [ConfigurationKey], index: Int)?
    /// False where the owner has not chosen to save it.
    let isSaved: Bool
    /// How to supply it by hand.
    let hint: String
}

extension Configuration {
    var namedFiles: [NamedFile] { channelFiles + excludeFiles + bucketKeys + databasePasswords }

    var channelFiles: [NamedFile] {
        notifies.enumerated().flatMap { index, channel -> [NamedFile] in
            func file(_ path: String, key: String, action: String, home: String) -> NamedFile {
                NamedFile(
                    name: .init(.notification, path), path: path,
                    purpose: "the \(action == "url" ? "URL" : "secret") of channel \(channel.title)", home: home,
                    setting: (key, ConfigurationKey.notifyKeys, index), isSaved: true,
                    hint: "run `quloud notify \(action) \(Wording.argument(channel.title))`")
            }
            var files =
                channel.urlFile.map {
                    [file($0.path, key: $0.key, action: "url", home: directory.urlFile(ofChannel: channel.title))]
                } ?? []
            guard !channel.secretFile.isEmpty else { return files }
            let home = directory.secretFile(ofChannel: channel.title)
            files.append(file(channel.secretFile, key: "secret_file", action: "secret", home: home))
            return files
        }
    }

    private var excludeFiles: [NamedFile] {
        backups.enumerated().filter { !$1.excludeFile.isEmpty }.map { index, set in
            NamedFile(
                name: .init(.excludes, set.excludeFile), path: set.excludeFile,
                purpose: "the exclude file of set \(set.name)",
                home: "\(directory.path)/excludes-\(DataDirectory.digest(of: set.excludeFile)).txt",
                setting: ("exclude_file", ConfigurationKey.backupKeys, index), isSaved: true,
                hint:
                    "put \(set.excludeFile) back, or run `quloud sets edit \(Wording.argument(set.name)) --unset exclude_file`"
            )
        }
    }

    private var bucketKeys: [NamedFile] {
        stores.enumerated().filter { !$1.site.isDisk }.map { index, store in
            NamedFile(
                name: .init(.bucketKey, store.id), path: store.credentialsFile,
                purpose: "the \(store.site.isBucket ? "access key" : "rclone configuration") of store \(store.name)",
                home: directory.credentialsFile(of: store),
                setting: ("credentials_file", ConfigurationKey.storeKeys, index), isSaved: owner.savesBucketKeys,
                hint: "run `quloud stores edit \(Wording.argument(store.name)) --credentials FILE`")
        }
    }

    private var databasePasswords: [NamedFile] {
        var logins: Set<String> = []
        return backups.flatMap(\.dumps).compactMap { url in
            guard let source = try? DumpSource(url), logins.insert(source.login).inserted else { return nil }
            let path = directory.passwordFile(of: source)
            return NamedFile(
                name: .init(.databasePassword, source.login), path: path, purpose: "the password for \(url)",
                home: path, setting: nil, isSaved: owner.savesDatabasePasswords,
                hint: "if it has one, run `quloud sets password \(Wording.argument(url))`")
        }
    }
}

extension Configuration.Notify {
    /// Where the URL is itself a secret: the key that names its file, and that file.
    package var urlFile: (key: String, path: String)? {
        ways.first { $0.name != "command" && $0.name != "mail" && $0.target.hasPrefix("/") }.map {
            ($0.name, $0.target)
        }
    }
}

extension DataDirectory {
    func secretFile(ofChannel name: String) -> String { "\(path)/notify-\(Self.digest(of: name)).secret" }
    func urlFile(ofChannel name: String) -> String { "\(path)/notify-\(Self.digest(of: name))-url.secret" }
    func credentialsFile(of store: Configuration.Store) -> String { "\(credentials)/\(store.id.prefix(16))" }

    func passwordFile(of source: DumpSource) -> String {
        "\(credentials)/dump-\(Self.digest(of: source.login, digits: 32))"
    }

    /// A part of a file name for any text.
    fileprivate static func digest(of text: String, digits: Int = 16) -> Substring {
        SHA256.hash(Array(text.utf8)).hex.prefix(digits)
    }
}

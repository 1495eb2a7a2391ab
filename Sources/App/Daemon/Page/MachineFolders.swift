import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudPage
import QuloudSystem

/// The folders of this machine, for the folder picker. Calls block.
enum MachineFolders {
    private static let listedMax = 2000
    /// The package makes it, because the service may write almost nowhere else.
    private static let packaged = "/srv/quloud-restored"

    static func list(_ path: String) throws(Failure) -> FolderReport {
        guard path.hasPrefix("/"), !path.utf8.contains(0) else {
            throw Failure(.usage, "\"\(path)\" is not an absolute path", hint: "begin it with a slash")
        }
        var report = FolderReport(path: path)
        do {
            let folder = try FileDescriptor.open(Array(path.utf8), O_RDONLY | O_DIRECTORY)
            defer { withExtendedLifetime(folder) {} }
            for bytes in try folder.names() {
                var status = stat()
                let name = (bytes + [0]).map { CChar(bitPattern: $0) }
                guard fstatat(folder.number, name, &status, 0) == 0, status.st_mode & S_IFMT == S_IFDIR else {
                    continue
                }
                if let text = String(validating: bytes, as: UTF8.self) {
                    report.folders.append(text)
                } else {
                    report.unlisted += 1
                }
            }
        } catch {
            throw Failure(
                error.code == ENOENT ? .notFound : .usage, "cannot open \(path): \(error.message)",
                hint: "choose another folder")
        }
        report.folders.sort {
            ($0.hasPrefix(".") ? 1 : 0, $0.lowercased()) < ($1.hasPrefix(".") ? 1 : 0, $1.lowercased())
        }
        report.unlisted += max(0, report.folders.count - listedMax)
        report.folders = Array(report.folders.prefix(listedMax))
        report.isWritable = FileAccess.permits(W_OK, path)
        return report
    }

    static func restoreFolder(_ paths: ConfigurationPaths) -> String {
        paths.isOfMachine && FileAccess.permits(W_OK, packaged)
            ? packaged : paths.absolute("~/quloud-restored", from: "/")
    }

    static var restoreUser: String? {
        guard !ProcessUser.isRoot, !ProcessUser.hasRightsOfRoot else { return nil }
        var (entry, found) = (passwd(), UnsafeMutablePointer<passwd>?.none)
        return withUnsafeTemporaryAllocation(of: CChar.self, capacity: 16 << 10) { buffer in
            guard let start = buffer.baseAddress, getpwuid_r(geteuid(), &entry, start, buffer.count, &found) == 0,
                found != nil
            else { return String(geteuid()) }
            return String(cString: entry.pw_name)
        }
    }

    /// With the symbolic links resolved in as much of it as exists, and without "." and "..".
    static func resolve(_ path: SystemPath) -> SystemPath {
        let slash = UInt8(ascii: "/")
        var result: SystemPath = []
        for name in path.split(separator: slash) where !name.elementsEqual(".".utf8) {
            if name.elementsEqual("..".utf8) {
                result = Array(result[..<(result.lastIndex(of: slash) ?? 0)])
                continue
            }
            result += [slash] + name
            guard let real = realpath((result + [0]).map { CChar(bitPattern: $0) }, nil) else { continue }
            defer { free(real) }
            let bytes = UnsafeRawBufferPointer(start: real, count: strlen(real))
            result = bytes.count == 1 ? [] : Array(bytes)
        }
        return result.isEmpty ? [slash] : result
    }
}

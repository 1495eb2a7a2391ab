import Glibc
import QuloudCore
import QuloudSystem

/// The manual's pages in HTML, which packaging puts beside the program. They are as public as the web UI's scripts.
package struct ManualFiles: Sendable {
    package static let installed = ManualFiles(
        folder: OwnProgram.bundle.map { $0 + "/../share/manual" } ?? "/usr/share/quloud/manual")

    private static let sizeMax = 4 << 20
    private static let pool = BlockingPool(label: "quloud.page.manual", width: 1)
    private static let types: [Substring: String] = [
        "html": "text/html; charset=utf-8", "css": "text/css; charset=utf-8", "png": "image/png",
        "json": "application/json", "txt": "text/plain; charset=utf-8",
    ]

    private let folder: String

    package init(folder: String) { self.folder = folder }

    /// - Parameter names: the parts of the address behind `/manual`.
    package func answer(_ names: [String]) async -> HTTPResponse {
        guard !names.allSatisfy(\.isEmpty) else { return Self.contents }
        guard names.allSatisfy(Self.isPlain), let ending = names.last?.split(separator: ".").last,
            let type = Self.types[ending]
        else { return .failure(Self.noSuchPage) }
        let path = ([folder] + names).joined(separator: "/")
        return await Self.pool.run {
            do throws(Errno) {
                let file = try FileDescriptor.open(Array(path.utf8), O_RDONLY)
                return HTTPResponse(type, .bytes(try file.readToEnd(sizeMax: Self.sizeMax)))
            } catch {
                return .failure(failure(error))
            }
        }
    }

    private func failure(_ error: Errno) -> Failure {
        guard access(folder, F_OK) == 0 else {
            return Failure(
                .notFound, "the manual is not installed with this program",
                hint: "install Quloud from a package, an archive or an image, or read docs/README.md in its sources")
        }
        guard ![ENOENT, ENOTDIR, ENAMETOOLONG].contains(error.code) else { return Self.noSuchPage }
        return Failure(.failed, "cannot read the manual: \(error)", hint: "install Quloud again")
    }

    private static var contents: HTTPResponse {
        HTTPResponse("text/plain", .bytes([]), status: 302, headers: ["Location": "/manual/index.html"])
    }

    private static let noSuchPage = Failure(
        .notFound, "the manual has no such page", hint: "its contents are at /manual/index.html")

    /// A name that cannot lead out of the folder.
    private static func isPlain(_ name: String) -> Bool {
        name.first != "." && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
    }
}

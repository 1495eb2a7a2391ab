import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudSystem

/// Paths that somebody wrote into a file, one in each line.
enum PathList {
    private static let sizeMax = 64 << 20

    /// - Parameter file: "-" for standard input.
    static func read(_ file: RawText, _ session: Session) throws -> [RawText] {
        let bytes =
            file == "-" ? try standardInput() : try BoundedFile.read(session.absolute(file).text, sizeMax: sizeMax)
        let source = file == "-" ? "standard input" : file.text
        guard let paths = TextFile.lines(bytes, arePaths: true)?.map({ RawText(bytes: $0) }) else {
            throw Failure(.usage, "--files-from: \(source) contains NUL bytes", hint: "list one path per line")
        }
        guard !paths.isEmpty else {
            throw Failure(.usage, "--files-from: \(source) contains no paths", hint: "list one path per line")
        }
        return paths
    }

    private static func standardInput() throws(Failure) -> [UInt8] {
        do throws(Errno) {
            return try FileDescriptor(dup(STDIN_FILENO)).readToEnd(sizeMax: sizeMax)
        } catch {
            guard error.code != EFBIG else {
                throw Failure(
                    .usage, "--files-from: standard input is larger than \(Wording.bytes(sizeMax))",
                    hint: "name the folders instead of their files, or split the list")
            }
            throw Failure(.failed, "cannot read paths from standard input: \(error.message)")
        }
    }
}

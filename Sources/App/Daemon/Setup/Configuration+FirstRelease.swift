import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudSystem

extension Configuration {
    /// The first release's files have the same names as today's, and in part the same version numbers. This reads only a
    /// few bytes of them, so it can come before anything is locked, opened or repaired.
    package func refuseFirstRelease() throws(Failure) {
        func start(of file: String) -> [UInt8] {
            (try? FileDescriptor.open(Array(file.utf8), O_RDONLY | O_NONBLOCK).read(at: 0, count: 4096)) ?? []
        }
        func text(of file: String) -> String { String(decoding: start(of: file), as: UTF8.self) }
        let directory = DataDirectory(path: node.dataDirectory)
        // SQLite's user_version and application_id.
        let header = start(of: directory.catalog)
        let hasCatalog =
            header.count >= 72 && header[60..<64] == [0, 0, 0, 2] && header[68..<72].elementsEqual("QLDC".utf8)
        // A store that is known to be today's may be on a disk that hangs, and is not touched here.
        let hasStore =
            !FileAccess.exists(directory.storeNote)
            && text(of: directory.blobs(holder) + "/format") == "quloud blobs 1\n"
        let stream = text(of: directory.broker + "/store/jetstream/$G/streams/QULOUD_ACKS/meta.inf")
        guard hasCatalog || hasStore || stream.contains("quloud.v1.") else { return }
        throw .firstRelease("the data directory \(directory.path)")
    }
}

import Glibc
import QuloudCore
import QuloudSystem

extension QuloudNode {
    /// Whether `writeSecret` could write there, before there is a secret.
    /// - Throws: `Failure`.
    package static func checkPlace(forSecret path: RawText) throws {
        let slash = UInt8(ascii: "/")
        let folder = RawText(bytes: Array(path.bytes[..<(path.bytes.lastIndex(of: slash) ?? 0)]) + [slash])
        guard !FileAccess.exists(path.text) else {
            throw Failure(.failed, "\(path) exists already", hint: "name another file")
        }
        guard FileAccess.permits(W_OK, folder.text) else {
            throw Failure(.failed, "no file can be written into \(folder)", hint: "name another folder")
        }
    }
}

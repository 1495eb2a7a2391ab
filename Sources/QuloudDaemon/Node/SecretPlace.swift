import Glibc
import QuloudCore

extension QuloudNode {
    /// Whether `writeSecret` could write there, before there is a secret.
    /// - Throws: `Failure`.
    package static func checkPlace(forSecret path: RawText) throws {
        let slash = UInt8(ascii: "/")
        let folder = RawText(bytes: Array(path.bytes[..<(path.bytes.lastIndex(of: slash) ?? 0)]) + [slash])
        guard access(path.text, F_OK) != 0 else {
            throw Failure(.failed, "\(path) exists already", hint: "name another file")
        }
        guard access(folder.text, W_OK) == 0 else {
            throw Failure(.failed, "no file can be written into \(folder)", hint: "name another folder")
        }
    }
}

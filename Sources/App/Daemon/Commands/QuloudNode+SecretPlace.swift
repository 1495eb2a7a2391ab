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
            throw Failure(.failed, "\(path) already exists", hint: "choose another file name")
        }
        guard FileAccess.permits(W_OK, folder.text) else {
            throw Failure(.failed, "cannot create files in \(folder)", hint: "choose another folder")
        }
    }
}

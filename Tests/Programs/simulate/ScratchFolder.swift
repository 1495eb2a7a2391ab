import Glibc
import QuloudTestKit

/// A folder for databases. They sync each transaction, hundreds of thousands of them: on a real disk that takes hours, so they lie in memory where that is
/// possible.
enum ScratchFolder {
    static func with<Value>(_ body: (String) -> Value) -> Value? {
        var template = Array("\(SimulatedDisk.place ?? "/tmp")/quloud-simulate-XXXXXX".utf8CString)
        guard mkdtemp(&template) != nil else { return nil }
        let path = template.dropLast().map(UInt8.init(bitPattern:))
        defer { removeTree(path) }
        return body(String(decoding: path, as: UTF8.self))
    }
}

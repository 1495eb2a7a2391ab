import QuloudCore
import QuloudFiles
import QuloudHolder

/// `expected`: owners that want to be missed; a line for each, with node id, seconds, and when it was last heard (milliseconds).
struct ExpectedFile: Sendable {
    private let path: String

    init(_ directory: DataDirectory) { path = directory.expected }

    func absences() throws -> Absences { Absences(try read()) { try write($0) } }

    /// A line that is damaged is left out: its owner says it again within minutes.
    private func read() throws -> [NodeID: Absences.Expected] {
        let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 1 << 20) ?? []
        var expected: [NodeID: Absences.Expected] = [:]
        for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") {
            let words = line.split(separator: " ")
            guard words.count == 3, let node = NodeID(hex: String(words[0])), let seconds = UInt32(words[1]),
                let heard = Int64(words[2])
            else { continue }
            expected[node] = .init(lastHeard: Timestamp(milliseconds: heard), span: .seconds(Int64(seconds)))
        }
        return expected
    }

    private func write(_ expected: [NodeID: Absences.Expected]) throws {
        let lines = expected.sorted { $0.key < $1.key }.map {
            "\($0.key) \($0.value.span.components.seconds) \($0.value.lastHeard.milliseconds)\n"
        }
        try AtomicFile.write(Array(lines.joined().utf8), to: Array(path.utf8), permissions: 0o600, replacing: true)
    }
}

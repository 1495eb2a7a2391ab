import QuloudCore
import QuloudTestKit
import Synchronization

/// The files of a household, and what becomes of them in a day: documents that are edited, photos that are added, projects that change all
/// the time, and a mailbox that grows.
final class Household: Sendable {
    static let sets = ["documents", "photos", "projects", "mail"]
    /// How they lie; the others are copied three times.
    static let pieces = ["photos": "3 of 5", "mail": "1 of 3"]

    let tree = InMemoryTree()
    private let draw: SharedDraw
    private let files = Mutex<[String: [String: [UInt8]]]>([:])

    init(seed: UInt64) {
        draw = SharedDraw(seed: seed, stream: 11)
        for set in Self.sets { tree.makeDirectory("/home/\(set)") }
        for number in 0..<150 { write("documents", "letter \(number)", size: 1000...20_000) }
        for number in 0..<100 { write("projects", "part \(number)", size: 500...8000) }
        for number in 0..<20 { write("photos", "photo \(number)", size: 60_000...120_000) }
        write("mail", "inbox", size: 500_000...500_000)
    }

    func live(day: Int) {
        for _ in 0..<3 { write("documents", "letter \(draw { $0.int(0...149) })", size: 1000...20_000) }
        for _ in 0..<10 { write("projects", "part \(draw { $0.int(0...99) })", size: 500...8000) }
        write("photos", "photo of day \(day)", size: 60_000...120_000)
        let inbox = files.withLock { $0["mail"]?["inbox"] ?? [] }
        write("mail", "inbox", inbox + content(20_000))
    }

    /// A file of a set as it is now.
    func some(of set: String) -> (path: String, content: [UInt8])? {
        let all = files.withLock { $0[set] ?? [:] }.sorted { $0.key < $1.key }
        return draw { $0.one(of: all) }.map { ("home/\(set)/\($0.key)", $0.value) }
    }

    private func write(_ set: String, _ name: String, size: ClosedRange<Int>) {
        write(set, name, content(draw { $0.int(size) }))
    }

    private func write(_ set: String, _ name: String, _ content: [UInt8]) {
        tree.write("/home/\(set)/\(name)", content)
        files.withLock { $0[set, default: [:]][name] = content }
    }

    /// Nothing that compresses.
    private func content(_ count: Int) -> [UInt8] {
        draw { draw in
            var bytes: [UInt8] = []
            bytes.reserveCapacity(count + 8)
            while bytes.count < count { withUnsafeBytes(of: draw.next()) { bytes.append(contentsOf: $0) } }
            return Array(bytes.prefix(count))
        }
    }
}

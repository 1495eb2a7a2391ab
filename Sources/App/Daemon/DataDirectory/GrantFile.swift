import QuloudCore
import QuloudFiles
import QuloudHolder

/// `grants`: how much of this node's disk single members may fill; a line for each, with node id, bytes, and by when what is over is to be moved
/// away (milliseconds), if it is.
struct GrantFile: Sendable {
    private let path: String

    init(_ directory: DataDirectory) { path = directory.grants }

    func grants() throws -> Grants { Grants(try read()) { try write($0) } }

    private func read() throws -> [NodeID: Grant] {
        guard let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 1 << 20) else { return [:] }
        var grants: [NodeID: Grant] = [:]
        for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") {
            let words = line.split(separator: " ")
            guard (2...3).contains(words.count), let node = NodeID(hex: String(words[0])), let size = Int64(words[1]),
                size >= 0,
                words.count == 2 || Int64(words[2]) != nil
            else {
                throw Failure(
                    .failed, "\(path) is damaged",
                    hint: "delete it, then set each quota again with `quloud grant NAME SIZE`")
            }
            let end = words.dropFirst(2).first.flatMap { Int64($0) }
            grants[node] = Grant(bytes: size, returnBy: end.map(Timestamp.init(milliseconds:)))
        }
        return grants
    }

    private func write(_ grants: [NodeID: Grant]) throws {
        let lines = grants.sorted { $0.key < $1.key }.map { node, grant in
            "\(node) \(grant.bytes)\(grant.returnBy.map { " \($0.milliseconds)" } ?? "")\n"
        }
        do {
            try AtomicFile.write(Array(lines.joined().utf8), to: Array(path.utf8), permissions: 0o600, replacing: true)
        } catch {
            throw Failure(
                .failed, "cannot write \(path): \(error)", hint: "check the disk and the folder's permissions")
        }
    }
}

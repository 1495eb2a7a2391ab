import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSharing
import QuloudSystem

/// `trustees`: the last confirmations from trustees, so that status knows them after a restart. Each line has the hash
/// of a deed, the time in milliseconds, the confirming nodes with commas between them, and the vault's name. Nodes that
/// confirmed the pointer to the vault's list, rather than a part of its key, have the prefix `list:`.
///
/// The next round replaces the content, so a file that cannot be read or written is reported and stops nothing.
struct TrusteeFile: Sendable {
    private let path: String
    private let logger: Logger
    private static let keeper = "list:"

    init(_ directory: DataDirectory, logger: Logger) { (path, self.logger) = (directory.trustees, logger) }

    func read() -> [String: TrusteeConfirmation] {
        do {
            let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 1 << 20) ?? []
            let lines = try String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(Self.parse)
            return Dictionary(lines, uniquingKeysWith: { $1 })
        } catch {
            report("reading", error)
            return [:]
        }
    }

    func write(_ confirmations: [String: TrusteeConfirmation]) {
        let lines = confirmations.sorted { $0.key < $1.key }.map { vault, one in
            let keepers = one.pointerKeepers.sorted().map { Self.keeper + $0.description }
            let nodes = (one.trustees.sorted().map(\.description) + keepers).joined(separator: ",")
            return "\(one.deed) \(one.at.milliseconds) \(nodes) \(vault)\n"
        }
        do {
            try AtomicFile.write(Array(lines.joined().utf8), to: Array(path.utf8), permissions: 0o600, replacing: true)
        } catch {
            report("writing", error)
        }
    }

    private func report(_ action: String, _ error: any Error) {
        let work = "\(action) \(path)"
        logger.tell(
            .workFailed, "\(work) failed", [.work: .string(work), .error: .string(Failure(explaining: error).message)])
    }

    private static func parse(_ line: Substring) throws(Failure) -> (String, TrusteeConfirmation) {
        let fields = line.split(separator: " ", maxSplits: 3, omittingEmptySubsequences: false).map(String.init)
        guard fields.count == 4, let time = Int64(fields[1]) else { throw Failure(.failed, "a line is malformed") }
        func nodes(after prefix: String) -> Set<NodeID> {
            let marked = fields[2].split(separator: ",").filter { $0.hasPrefix(prefix) }
            return Set(marked.compactMap { NodeID(hex: String($0.dropFirst(prefix.count))) })
        }
        let confirmation = TrusteeConfirmation(
            deed: fields[0], trustees: nodes(after: ""), at: Timestamp(milliseconds: time),
            pointerKeepers: nodes(after: keeper))
        return (fields[3], confirmation)
    }
}

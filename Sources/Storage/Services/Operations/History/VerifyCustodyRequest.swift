import QuloudCore
import QuloudOwner

/// `quloud custody verify`: whether the log is as it was written, and hashes are an unbroken run of it.
package struct VerifyCustodyRequest: Operation {
    package static let name = "verify-custody"
    package static let fabricNeed = FabricNeed.never

    /// A set, a database or an event log; nil for the log alone.
    package var chain: String?
    /// SHA-256 in hexadecimal digits, in the order in which they were noted.
    package var hashes: [String]

    package init(chain: String? = nil, hashes: [String] = []) { (self.chain, self.hashes) = (chain, hashes) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> CustodyReport {
        let context = try node.owner().context
        let result = try await VerifyCustody(context).run()
        var report = CustodyReport(result)
        guard let chain, result.places.isEmpty else { return report }
        let (name, links) = try await sequence(called: chain, in: context.catalog)
        let noted = try CustodyRun.hashes(hashes, in: links)
        let run = try noted.isEmpty ? links.indices : CustodyRun.check(noted, in: links)
        report.chain = CustodyReport.Chain(name: name, first: run.lowerBound + 1, count: run.count, of: links.count)
        return report
    }

    /// `quloud database` also calls a database by the name of its set, whose own sequence has other hashes.
    private func sequence(called typed: String, in catalog: any OwnerCatalog) async throws -> (String, [CustodyLink]) {
        let name = try await PointerRequest.completing(typed, in: catalog)
        let links = try await catalog.links(of: name)
        guard !links.isEmpty else {
            throw try await PointerRequest.unknown(typed, among: [.pointerMoved, .logBatch], in: catalog)
        }
        guard let first = hashes.first?.lowercased(), !Self.has(first, links),
            let newest = try await catalog.snapshots().last(where: { $0.notes.set == name })
        else { return (name, links) }
        let roots = newest.roots.map { PathText.text(newest.base.appending($0)) }
        for path in try await catalog.subjects(of: .pointerMoved)
        where roots.contains(where: { path == $0 || path.hasPrefix($0 + "/") }) {
            let own = try await catalog.links(of: path)
            if Self.has(first, own) { return (path, own) }
        }
        return (name, links)
    }

    private static func has(_ prefix: String, _ links: [CustodyLink]) -> Bool {
        links.contains { !$0.hashes(beginning: prefix).isEmpty }
    }
}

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
        let noted = try CustodyRun.hashes(hashes)
        let result = try await VerifyCustody(context).run()
        var report = CustodyReport(result)
        guard let chain, result.places.isEmpty else { return report }
        let links = try await context.catalog.links(of: chain)
        guard !links.isEmpty else {
            throw try await PointerRequest.unknown(chain, among: [.pointerMoved, .logBatch], in: context.catalog)
        }
        let run = try noted.isEmpty ? links.indices : CustodyRun.check(noted, in: links)
        report.chain = CustodyReport.Chain(name: chain, first: run.lowerBound + 1, count: run.count, of: links.count)
        return report
    }
}

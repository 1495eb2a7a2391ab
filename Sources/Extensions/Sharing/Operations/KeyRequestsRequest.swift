import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud requests`: who came to trustees for a key.
package struct KeyRequestsRequest: Operation {
    package static let name = "key-requests"
    package static let fabricNeed = FabricNeed.always

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [KeyRequestReport] {
        let owner = try node.owner()
        try await TrustService(owner).tendTrusts()
        return try TrustService(owner).trusts.requests.map { KeyRequestReport($0) }
    }
}

@testable import QuloudOwner

extension CandidateSearch {
    /// As for a repair.
    init(_ context: OwnerContext) { self.init(context, in: UploadTarget(peersOf: context), for: .repair) }
}

import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// What this owner lets others read.
struct ShareService: Sendable {
    private let service: OwnerService
    private var context: OwnerContext { service.context }

    init(_ service: OwnerService) { self.service = service }

    func share(
        _ snapshot: Snapshot, _ wish: MakeShare.Wish, observer: @escaping Observer
    ) async throws -> (record: ShareRecord, code: ShareCode) {
        try service.requireMembers(for: snapshot, to: "share it")
        let made = try await service.taking(.backup, observer) { _ in
            try await service.history.watching {
                let made = try await MakeShare(
                    context.with(service.settings(of: snapshot)), tree: service.tree
                ).run(
                    snapshot, wish)
                try await service.propose([.shareMade(made.record)])
                return made
            }
        }
        try await service.writeCustody()
        guard try await ShareHeads(context).spread(made.record) > 0 else {
            throw Failure(
                .partly,
                "share \(made.record.id) was created, but its code does not work yet: no holder has stored "
                    + "the record that the code refers to",
                hint: "bring more holders online, create the share again, and run `quloud share end \(made.record.id)`")
        }
        service.logger.tell(
            .shareMade,
            "created share \(made.record.id) with \(Wording.count(made.record.files, "file")) "
                + "(\(Wording.bytes(made.record.bytes)))",
            [
                .share: .string(made.record.id), .files: .integer(Int(clamping: made.record.files)),
                .bytes: .integer(Int(clamping: made.record.bytes)),
            ])
        return made
    }

    /// The copies go first: after an interruption the share is in the list still, and can be ended again.
    func end(_ share: ShareRecord, observer: @escaping Observer) async throws {
        _ = try await service.taking(.pruning, observer) { _ in
            try await service.history.watching { try await EndShare(context).run(share) }
        }
        try await service.propose([.shareEnded(share.epoch)])
        try await service.writeCustody()
        service.logger.tell(.shareEnded, "ended share \(share.id)", [.share: .string(share.id)])
    }
}

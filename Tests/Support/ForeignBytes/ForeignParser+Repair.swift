import QuloudCore
import QuloudCrypto

extension ForeignParser {
    /// What owners, delegates and holders exchange under a repair token.
    static let repair: [ForeignParser] = [repairToken, repairRequest, repairAction, repairResponse, givenToken]

    private static let sampleToken = Result {
        let terms = RepairToken.Terms(
            delegate: NodeID(ForeignKeys.requestHash), issued: ForeignKeys.now,
            expires: ForeignKeys.now.advanced(by: .seconds(86_400)), lease: .seconds(9000), guardFor: .seconds(900),
            grace: .seconds(90), auditPeriod: .seconds(3600), site: "home")
        return try RepairToken(terms, revokedBy: ForeignKeys.requestHash, signedBy: ForeignKeys.all().node.identity)
    }

    private static func sampleRepairPage() throws -> RepairPage {
        let keys = try ForeignKeys.all()
        let permit = try RepairPermit(
            ForeignKeys.chunk, size: 100, copies: 3, retrievalKey: keys.retrieval.publicPoint, ownership: keys.claim,
            token: sampleToken.get().id, entropy: NoEntropy())
        return RepairPage(256, [RepairPage.Entry(permit, holders: [keys.node.id], added: [keys.node.id])])
    }

    private static func samplePageWithRecipes() throws -> RepairPage {
        var page = try sampleRepairPage()
        page.entries.append(page.entries[0])
        page.entries[1].recipe = PieceCounts(needed: 2, total: 3).map {
            PieceRecipe(
                of: PieceCutter($0, contentKey: Bytes32(), size: 184), number: 2, tags: [UInt8](repeating: 7, count: 8))
        }
        return page
    }

    private static func sampleRepairRequests() throws -> [[UInt8]] {
        let (keys, page) = (try ForeignKeys.all(), try sampleRepairPage())
        let permit = page.entries[0].permit
        let head = HeadPermit.signed(ForeignKeys.head(keys), for: try sampleToken.get().id, by: keys.owner.head)
        let actions: [RepairRequest.Action] = [
            .probe, .check([permit, permit], reads: true), .fetch(permit),
            .store(permit, offset: 0, bytes: [1, 2, 3], head: head), .offer(head: head), .readPage(256),
            .writePage(page, seen: 7), .revoke(secret: ForeignKeys.requestHash), .offerBySection(head: head),
            .readSection(1), .writePage(try samplePageWithRecipes(), seen: 7),
        ]
        return try actions.map(encodedRequest)
    }

    private static func encodedRequest(_ action: RepairRequest.Action) throws -> [UInt8] {
        RepairRequest(action, under: try sampleToken.get(), context: ForeignKeys.context(for: nil)).encoded
    }

    private static func takeRepairRequest(_ bytes: [UInt8]) throws -> Verdict {
        let request = try RepairRequest.parse(bytes)
        if case .store(let permit, _, _, let head) = request.action {
            _ = HeadPermit.verified(head, for: request.token.id)
            if permit.keys(under: request.token.id) != nil, permit != (try sampleRepairPage().entries[0].permit) {
                return .broken("a changed permit is valid")
            }
        }
        if case .writePage(let page, _) = request.action {
            let recipes = page.entries.prefix(4).compactMap(\.recipe)
            let known = recipes.dropFirst().map { ($0, [UInt8](repeating: 1, count: 100)) }
            _ = PieceRecipe.rebuild(Array(recipes.prefix(1)), from: known)
        }
        return .canonical(request.encoded, bytes)
    }

    private static let repairToken = ForeignParser("repair-token") {
        [try sampleToken.get().encoded]
    } parse: { bytes in
        .promise(try RepairToken(verifying: bytes) == sampleToken.get(), "a changed token is valid")
    }

    private static let repairRequest = ForeignParser("repair-request") {
        try sampleRepairRequests()
    } parse: { bytes in
        try takeRepairRequest(bytes)
    }

    /// The part behind a valid token.
    private static let repairAction = ForeignParser("repair-action") {
        let start = try encodedRequest(.probe).count - 1
        return try sampleRepairRequests().map { Array($0[start...]) }
    } parse: { bytes in
        try takeRepairRequest(Array(encodedRequest(.probe).dropLast()) + bytes)
    }

    /// The input is signed here, as a dishonest node would.
    private static let repairResponse = ForeignParser("repair-response") {
        let (node, page) = (try ForeignKeys.all().node, try sampleRepairPage())
        let responses: [RepairResponse] = [
            .done, .refused(.revoked), .space(1 << 30, label: "shed"), .copies([.stored, .lost]), .marks([page.mark]),
            .page(page), .page(try samplePageWithRecipes()),
        ]
        return responses.map {
            Array($0.signed(by: node.identity, at: ForeignKeys.now, request: ForeignKeys.requestHash).dropLast(64))
        }
    } parse: { bytes in
        let (node, request) = (try ForeignKeys.all().node, ForeignKeys.requestHash)
        let signed = SignedAnswer.signed(bytes, domain: RepairResponse.domain, request: request, by: node.identity)
        guard case .space(let space, _) = try RepairResponse.verified(signed, from: node.id, request: request) else {
            return .taken
        }
        return .promise(space >= 0, "the space is negative")
    }

    private static let givenToken = ForeignParser("given-repair-token") {
        var given = GivenToken(try sampleToken.get(), secret: ForeignKeys.requestHash)
        let valid = given.encoded
        given.revokedAt = ForeignKeys.now
        return [valid, given.encoded]
    } parse: { bytes in
        .canonical(try GivenToken(encoded: bytes).encoded, bytes)
    }
}

import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudTestKit
import Testing

/// The vectors in `repair.txt` were computed without this code, so a failure is no reason to write them again.
@Suite struct RepairVectorTests {
    private struct FixedEntropy: Entropy {
        func bytes(_ count: Int) -> [UInt8] { [UInt8](repeating: 0x5A, count: count) }
    }

    @Test func messagesMatchTheirVectors() throws {
        let (bench, vectors, chunk) = (try TokenBench(), try readVectors("repair.txt"), ChunkID(TokenBench.bytes(9)))
        let (token, holder, now) = (bench.token, bench.holder.keys, bench.time.now)
        let permit = try RepairPermit(
            chunk, size: 1000, copies: 3, retrievalKey: bench.root.own.retrievalKeys(of: chunk).publicPoint,
            ownership: bench.root.ownership.keys(of: chunk), token: token.id, entropy: FixedEntropy())
        let head = HeadPermit.signed([1, 2, 3], for: token.id, by: bench.root.head)
        let parts = [
            "token": token.encoded, "token_id": token.id.value.bytes, "permit": permit.encoded, "head_permit": head,
        ]
        for (name, bytes) in parts { #expect(vectors[name] == bytes, "\(name)") }

        let page = RepairPage(256, [RepairPage.Entry(permit, holders: [bench.delegate.id], added: [holder.id])])
        let context = RequestContext(
            node: holder.id, returnAddress: ReturnAddress("inbox"), nonce: [UInt8](repeating: 0, count: 16),
            issued: now,
            expires: now.advanced(by: .seconds(300)))
        let actions: [String: RepairRequest.Action] = [
            "probe": .probe, "check": .check([permit], reads: true), "fetch": .fetch(permit),
            "store": .store(permit, offset: 5, bytes: [4], head: head), "offer": .offer(head: head),
            "read_page": .readPage(256), "write_page": .writePage(page, seen: 7),
            "revoke": .revoke(secret: bench.secret),
        ]
        for (name, action) in actions {
            let request = RepairRequest(action, under: token, context: context)
            let bytes = vectors["request_start", default: []] + vectors["action_\(name)", default: []]
            #expect(request.encoded == bytes, "\(name)")
            #expect(try RepairRequest.parse(bytes) == request, "\(name)")
        }
        let responses: [String: RepairResponse] = [
            "done": .done, "refused": .refused(.revoked), "space": .space(4096, label: "shed"), "page": .page(page),
            "copies": .copies([.stored, .renewed, .lost, .released, .busy]), "marks": .marks([page.mark]),
        ]
        for (name, response) in responses {
            let (bytes, request) = (vectors["response_\(name)", default: []], TokenBench.bytes(6))
            #expect(response.signed(by: holder.identity, at: now, request: request) == bytes, "\(name)")
            #expect(try RepairResponse.verified(bytes, from: holder.id, request: request) == response, "\(name)")
        }
    }
}

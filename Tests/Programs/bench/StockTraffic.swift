import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudSystem

/// What goes to a holder and comes back while it proves everything that it keeps: the messages of an audit that finds nothing wrong, each made as
/// it is sent. The broker's own few words around them are not counted.
struct StockTraffic {
    /// How much the holder reads in a second: a hard disk.
    private static let speed = 200e6
    /// It answers after so many seconds of reading at most (`TakeStock`).
    private static let window = 150.0

    private let node: Ed25519.KeyPair
    private let last = ChunkID(SHA256.hash([1]))

    init() throws { node = try .generate() }

    /// - Parameter kept: bytes that the holder keeps for this owner.
    func bytes(kept: Double) -> JSONValue.Field {
        let windows = max(1, Int((kept / Self.speed / Self.window).rounded(.up)))
        var total = exchange(.sums, .sums(ProofSums()))
        for number in 1...windows {
            var window = StockWindow()
            window.last = last
            window.isEnd = number == windows
            total += exchange(number == 1 ? .begin : .goOn, .window(window))
        }
        return .init("bytes to prove \(Int(kept / 1e9)) GB in \(windows) windows", .integer(total))
    }

    private func exchange(_ wish: StockRequest.Wish, _ content: StockResponse.Content) -> Int {
        let holder = NodeID(node.publicKey)
        let head = RequestContext.fresh(
            for: holder, returnAddress: ReturnAddress("_INBOX.0123456789abcdefghijkl.0123456789"), time: SystemTime(),
            entropy: SystemEntropy())
        let question = StockRequest(wish, context: head, seed: SHA256.hash([2]), after: last).encoded
        let answer = StockResponse(node: holder, time: head.issued, content).signed(
            by: node, request: SHA256.hash(question))
        return question.count + answer.count
    }
}

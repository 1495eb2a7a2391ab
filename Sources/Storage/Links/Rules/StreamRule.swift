import QuloudCore

/// Which chunks a holder asks an owner for in one request, ahead of storing them.
package enum StreamRule {
    /// Of all streams of a holder. Nothing slows a stream down, so this much may wait in memory for a slow disk.
    package static let bytesMax = 24 << 20

    /// Only pieces are streamed. Other holders need the same whole chunks, and the owner spreads the work of passing
    /// them on by directing each request as it comes.
    /// - Parameters:
    ///   - requests: of one owner, in the order in which they will be fetched.
    ///   - room: bytes that are left of `bytesMax`.
    package static func streams(for requests: [StoreRequest], room: Int) -> [(request: StreamRequest, bytes: Int)] {
        var room = room
        var chosen: [MailboxID: [StoreRequest]] = [:]
        var seen: Set<ChunkID> = []
        for request in requests where request.node != nil && request.group != StoreRequest.noGroup {
            guard request.size <= room else { break }
            guard seen.insert(request.chunk).inserted else { continue }
            room -= request.size
            chosen[request.mailbox, default: []].append(request)
        }
        return chosen.sorted { $0.key < $1.key }.flatMap { mailbox, own in
            own.pages(of: StreamRequest.chunksMax).filter { $0.count > 1 }.map { page in
                (StreamRequest(mailbox: mailbox, chunks: page.map(\.chunk)), page.reduce(0) { $0 + $1.size })
            }
        }
    }
}

/// Every bound of the protocol in one place. Sizes are bytes.
package enum Limits {
    /// A sealed chunk with its NATS headers fits the default `max_payload` (1 MiB) of every server.
    package static let sealedChunkSizeMax = 960 * 1024
    /// A holder takes a few chunks of up to this size beyond a quota.
    package static let smallChunkSizeMax = 256 << 10
    /// Any control message but an answer that carries a sealed chunk.
    package static let messageSizeMax = 512 * 1024
    package static let lanes = 8
    /// Node ids that a store request may exclude.
    package static let excludedMax = 64
    /// Chunks named by one challenge, renewal or release. `MessageKind.chunksMax` has the limit of each request.
    package static let batchMax = 1024
    package static let labelSizeMax = 64
    package static let headSizeMax = 4096
    /// Owners that a holder keeps one and the same chunk for. Each costs whoever asks for the chunk a check of a proof.
    package static let claimsPerChunkMax = 16
    /// Of them, those that one member may have: an owner that came back on another machine, and one more.
    package static let claimsPerMemberMax = 2
    /// Chunks by which an owner shows that it has something at a holder that it gives its head to.
    package static let headVouchersMax = 8
    /// Earlier heads that a holder tells of at once, and for how long it remembers one of each day.
    package static let earlierHeadsMax = 64
    package static let earlierHeadsFor: Duration = .seconds(60 * 86_400)
    /// A signed checkpoint, with the signature of a witness.
    package static let checkpointSizeMax = 1024
    /// Logs that a witness follows for one member: its own, also after it took new words, and little more.
    package static let logsPerMemberMax = 8
    /// Vaults of one member whose keys a node has a part of.
    package static let deedsPerMemberMax = 16
    /// Pairs of checkpoints that an owner keeps because they do not fit together. Whoever has its key could make any number.
    package static let evidenceMax = 256
    /// A request is good for this long at most; holders remember nonces as long.
    package static let requestValidity: Duration = .seconds(300)
    /// Clocks may differ by this much.
    package static let clockSkew: Duration = .seconds(120)
    /// The longest lease that a holder grants.
    package static let leaseMax: Duration = .seconds(400 * 86_400)
    package static let repairTokenLifeMax: Duration = .seconds(400 * 86_400)
    /// Marks in one message, and so the pages that a delegate or an owner of release 0.3 can have in a list.
    package static let repairMarksMax = 24_576
    /// Pages in the list of one repair token: enough for 80 TB with "4 of 8".
    package static let repairPagesMax = 1 << 22
    /// Parts of one manifest: enough for some hundred terabytes.
    package static let manifestPartsMax = 1 << 21

    package static let nameSizeMax = 4096
    package static let pathSizeMax = 1 << 16
    package static let xattrValueSizeMax = 64 * 1024
    package static let xattrsPerEntryMax = 1024
}

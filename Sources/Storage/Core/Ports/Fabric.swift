package struct FabricError: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Kind: Sendable, Equatable {
        /// The broker cannot be reached, or the connection is gone.
        case unreachable
        /// The broker is there and cannot work: its disk is full, its JetStream is off or does not answer, a stream has no
        /// leader.
        case unable
        /// A node did not answer in time, while the broker carried the question and would have carried the answer.
        case timeout
        /// Nobody listens at this address, or the node refuses the request itself.
        case nobody
        case tooLarge
        /// The broker has no room for it now; try later.
        case full
        /// Other bytes lie under this name.
        case occupied
        case denied
        /// The broker cannot do what Quloud needs (JetStream off, limits too small).
        case unsuitable
        /// Nodes of the first release use the broker, with streams of the same names.
        case firstRelease
        case failed
    }
    package let kind: Kind
    package let description: String
    /// The broker kept one node from being asked, and others may be within reach.
    package var leavesOthers = false
    package init(_ kind: Kind, _ description: String) {
        self.kind = kind
        self.description = description
    }

    package static let firstRelease = FabricError(.firstRelease, Failure.firstRelease("the broker").message)

    package static let oversizedRequest = FabricError(
        .tooLarge, "cannot send a request that exceeds a limit of the protocol")

    /// The broker worked, and the node that was asked did not answer.
    package var isSilence: Bool { kind == .timeout || kind == .nobody }

    /// The broker is to blame, not what was asked for or who was asked: the same may succeed later.
    package var isOfBroker: Bool {
        switch kind {
        case .unreachable, .unable, .full: true
        case .timeout, .nobody, .tooLarge, .occupied, .denied, .unsuitable, .firstRelease, .failed: false
        }
    }
}

package struct Ticket: Sendable {
    package let address: TicketAddress
    /// A ticket replaces an earlier one with the same address and chunk. For an instalment, a hash of its chunks' ids.
    package let chunk: ChunkID
    /// A signed store request, or an `Instalment` of them.
    package let request: [UInt8]
    package init(address: TicketAddress, chunk: ChunkID, request: [UInt8]) {
        self.address = address
        self.chunk = chunk
        self.request = request
    }
}

/// A message from a queue. It comes again, perhaps to another node, until it is settled.
package struct Delivery: Sendable {
    package let payload: [UInt8]
    /// How often it was delivered, this time included.
    package let attempt: Int
    /// Of a ticket: the member who signed it for the queue that it came from; nil when nobody did.
    package let sender: NodeID?
    /// The adapter's own mark, to settle it by.
    package let token: String
    package init(payload: [UInt8], attempt: Int, sender: NodeID? = nil, token: String) {
        self.sender = sender
        self.payload = payload
        self.attempt = attempt
        self.token = token
    }
}

package enum Settlement: Sendable, Equatable {
    /// Done with; it does not come again. When the call returns, the fabric has confirmed it.
    case done
    /// Comes again, to whoever asks, after the delay.
    case later(Duration)
    /// Still being worked on; do not deliver it again yet.
    case working
}

/// A mailbox, and the member whose it is.
package struct Postbox: Hashable, Sendable {
    package let member: NodeID
    package let mailbox: MailboxID
    package init(_ member: NodeID, _ mailbox: MailboxID) { (self.member, self.mailbox) = (member, mailbox) }
}

/// An owner's connection to the broker and its shared queues, on which `BrokerChannel` is built. The broker is a mailbox
/// that may forget. Every call is bounded in time and in bytes, safe to cancel, and safe to repeat. A link that is slow takes
/// longer: only a broker that has what it was asked for, and does nothing about it, is `unable`.
package protocol Relay: Asking, Broadcast {
    /// Gets a mailbox ready for publishing and for receipts. Idempotent.
    func open(_ mailbox: MailboxID) async throws(FabricError)
    /// Done with a mailbox: nothing is published to it any more, late receipts in it are let go.
    func close(_ mailbox: MailboxID) async
    /// Puts a sealed chunk where holders can fetch it; returns when the broker has confirmed it. Publishing the same bytes
    /// again succeeds. Throws `.full` when the broker has no room, `.occupied` when other bytes lie there and cannot be moved.
    func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError)
    /// True while the broker still has the sealed chunk.
    func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool
    /// Lets the broker forget sealed chunks. Unknown ones are ignored.
    func free(_ chunks: [ChunkID], in mailbox: MailboxID) async
    /// Returns when the broker has confirmed all of them. The same ticket may be published again.
    func publish(_ tickets: [Ticket]) async throws(FabricError)
    /// Waits up to `wait` for at least one message in the mailbox; returns at most `limit`, none when time is up.
    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery]
    func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError)
}

/// What a holder needs of the fabric. The same rules hold as for `Relay`.
package protocol HolderFabric: Sendable {
    /// Tickets that wait, by address; addresses without any may be absent.
    func waiting(for node: NodeID) async throws(FabricError) -> [TicketAddress: Int]
    /// Waits up to `wait` for at least one ticket; returns at most `limit`, none when time is up. A ticket that is not
    /// settled in time comes again.
    func tickets(
        from address: TicketAddress, limit: Int, wait: Duration
    ) async throws(FabricError) -> [Delivery]
    func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError)
    /// What `body` makes of the sealed chunk, whose memory is valid only during the call; `nil` when the broker does not have
    /// it, asked more than once.
    func fetch<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws(FabricError) -> Value?
    /// Returns when the broker has confirmed the sealed receipts.
    func send(_ receipts: [UInt8], to postbox: Postbox) async throws(FabricError)
    /// Asks everybody who serves as `node`, this process among them, for its presence, and returns the first answer that was
    /// accepted; `nil` when none came within `patience`.
    func call<Answer: Sendable>(
        _ node: NodeID, patience: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> Answer?
    /// Hands every question for `node`, or for all, to `answer`, several at a time but bounded; questions beyond the bound
    /// are dropped. `nil` stays silent; nothing is ever sent but to an inbox. Runs until cancelled or the fabric closes.
    func serve(
        as node: NodeID, answer: @escaping @Sendable (Question) async -> [UInt8]?
    ) async throws(FabricError)
}

/// A holder's fabric whose chunks may have been hashed in this process already, which saves the holder a second hash.
package protocol CheckingFabric: HolderFabric {
    /// As `fetch`, and tells `body` whether the bytes have the chunk's id.
    func fetchChecked<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer, _ isGenuine: Bool) -> Value
    ) async throws(FabricError) -> Value?
}

/// A holder's fabric that can ask for several chunks in one request.
package protocol StreamingFabric: HolderFabric {
    /// Says that the chunks of these verified requests are about to be fetched, in this order. It bounds what it asks
    /// for ahead, and `fetch` works as ever for the rest.
    /// - Returns: what to call when the fetches are over, which drops whatever was not fetched.
    func expect(_ requests: [(request: StoreRequest, member: NodeID)]) -> @Sendable () -> Void
}

extension HolderFabric {
    /// A copy of the sealed chunk.
    package func fetch(_ chunk: ChunkID, from postbox: Postbox) async throws(FabricError) -> [UInt8]? {
        try await fetch(chunk, from: postbox) { Array($0) }
    }
}

extension FabricError: ExplainedError {
    package var failure: Failure { Failure(.fabricUnreachable, description, hint: hint) }

    private var hint: String {
        switch kind {
        case .unreachable: "check that the broker is running and that `[fabric] broker` has its address"
        case .unable: "check the broker's limits, disk and log; the problem is not on this node"
        case .denied:
            "check the broker's credentials and permissions; see docs/larger-networks.md"
        case .unsuitable: "change the broker's configuration; docs/larger-networks.md lists what Quloud needs"
        case .firstRelease: Failure.firstRelease("").hint ?? ""
        case .full:
            "raise `[broker] memory_max` or `store_max`, or wait for the holders to catch up; the broker's "
                + "storage is full"
        case .timeout, .nobody: "check that the broker and the other nodes are running, then try again"
        case .occupied: "stop the broker host's node and run `quloud fix broker` there"
        case .tooLarge, .failed: "run `quloud doctor` to check the broker"
        }
    }
}

import QuloudCore

/// Something that was observed of one destination. Moments are uptimes.
package enum DestinationEvent: Sendable {
    // MARK: Requests

    /// It gave a genuine answer of any kind.
    case answered
    /// A request failed. Errors of the broker, and of the request itself, blame nobody and change nothing.
    /// `counts` says that it had its full deadline; a shorter timeout only makes it busy. Neither leads to a loss.
    case unanswered(FabricError, counts: Bool)
    /// It cannot do the work now, and may soon.
    case busy(Failure?)
    /// It has done the work that it was too busy for.
    case recovered

    // MARK: Downloads

    /// It returned a chunk.
    case delivered
    case download(DownloadWait.Event)

    // MARK: Writes

    case writeSucceeded
    /// It refused a write for lack of space.
    case full(Failure?)
    case writeFailed(Failure)
    case readOnly(Failure)

    // MARK: Own stores

    /// It is in the configuration. A role of nil means that it is only read.
    case configured(DestinationKind, role: StoreRole?)
    case opening
    /// It is open. This ends every fault, since opening has checked them all.
    case attached
    case unplugged
    case ejected
    /// It hangs, or cannot be opened.
    case unresponsive(Failure)
    /// It rejects the key, or belongs to another owner.
    case refused(Failure)
    case emptied(Failure)
    /// This process no longer looks at it.
    case closed

    // MARK: Peers

    /// It described itself, in answer to a request that was sent at `askedAt`.
    case announced(Announcement, as: DestinationKind, askedAt: Duration)
    case greeted(version: String, isAnswered: Bool, askedAt: Duration)
    /// It answered a greeting in another protocol. Its next announcement ends that, and calls for a greeting.
    case incompatible
    /// It said whether its store works.
    case reportedStore(StoreState)
    /// It answered a liveness check or a challenge, or a look at an own store found it working. For peers, only
    /// `RollCall` applies this and `missedCheck`, and it tells the catalog too.
    case passedCheck(isChallenge: Bool)
    /// It let a liveness check or a challenge go by while the broker worked. No other silence counts towards a loss.
    case missedCheck
    /// It was gone right after a challenge.
    case vanished
    /// Nothing came of asking it for the replicas that were declared lost, so it is left alone until then.
    case excused(until: Duration)
    /// It has gone back to an earlier state, and the replicas that it has received since are suspect.
    case reverted
    /// None of its replicas is suspect any more.
    case settled
    /// It is leaving, and was searched for chunks that the catalog does not list.
    case swept
    /// It was removed from the network, or declared lost by the user.
    case removed
    /// A recovery begins to wait for it, gives it up, or has ended.
    case recovery(RecoveryWait)
}

/// How a running recovery treats a holder.
package enum RecoveryWait: Sendable {
    case notAwaited
    /// It was connected when the recovery began, and is asked again for as long as it stays connected.
    case awaited
    case givenUp

    /// For one request. A node that answers nothing but greetings must not stop a recovery for ever.
    static let timeout: Duration = .seconds(120)
    static let reconnectTime: Duration = .seconds(15)
}

import QuloudCrypto

/// What a witness remembers of one owner's log.
package struct WitnessedLog: Sendable, Equatable {
    /// The longest state that it saw, as its owner signed it.
    package var latest: [UInt8]
    /// What the owner signed last that does not extend it; empty for none.
    package var refused: [UInt8]
    package init(latest: [UInt8], refused: [UInt8] = []) { (self.latest, self.refused) = (latest, refused) }
}

/// What a witness saw last of each owner's log. Never forgotten one by one: whoever forgets a log may contradict itself.
package protocol WitnessStore: Sendable {
    /// Drawn with the store and lost with it, and so is the key that the witness signs with, which derives from it. Durable on return.
    /// - Parameter drawn: becomes the name if there is none.
    func witnessName(drawing drawn: Bytes32) async throws(ChunkIndexError) -> Bytes32
    func witnessed(_ owner: HeadKey) async throws(ChunkIndexError) -> WitnessedLog?
    /// Keeps `log` if what is kept is `old` still (`nil`: nothing); false otherwise, and for a member's next log if it has
    /// `Limits.logsPerMemberMax`. Durable on return.
    /// - Parameter member: the tag of who showed it, if it is new.
    func keep(
        _ log: WitnessedLog, of owner: HeadKey, for member: [UInt8], replacing old: WitnessedLog?
    ) async throws(ChunkIndexError) -> Bool
}

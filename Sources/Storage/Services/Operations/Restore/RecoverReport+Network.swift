extension RecoverReport {
    package mutating func note(_ network: FormerNetwork?) {
        self.network = network
        awaited = awaited?.reached(through: network)
    }

    /// A member has shown it after this report was made.
    package mutating func noteReplacedPhrase() {
        isPhraseReplaced = true
        for index in (awaited ?? []).indices { awaited?[index].note(.replaced) }
    }

    /// This machine has joined the network since.
    package mutating func noteJoining() {
        note(nil)
        for index in (awaited ?? []).indices { awaited?[index].needsNetwork = false }
    }
}

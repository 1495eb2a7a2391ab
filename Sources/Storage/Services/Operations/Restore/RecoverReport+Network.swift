extension RecoverReport {
    package mutating func note(_ network: FormerNetwork?) {
        self.network = network
        awaited = awaited?.reached(through: network)
    }

    /// This machine has joined the network since.
    package mutating func noteJoining() {
        note(nil)
        for index in (awaited ?? []).indices { awaited?[index].needsNetwork = false }
    }
}

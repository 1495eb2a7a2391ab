// Who belongs to a network, and who runs its broker: rosters, clusters and takeovers.
//
// `BrokerHost` is the host's side. `RosterFollower`, `CoHostService` and `Succession` are a member's. They reach brokers
// only through the protocols in Ports, so the simulator runs them too.

// The transport: `Relay` and `HolderFabric` on NATS JetStream, through libnats.
//
// `NATSConnection` wraps the library, `JetStream` speaks its API, and `EmbeddedBroker` runs a nats-server for the
// broker host.

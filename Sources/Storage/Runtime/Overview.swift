// What the parts of a running node have in common.
//
// A `Supervisor` runs `Component`s, and an `OperationTable` lists what they work on. `PeerClient` asks peers and
// `RequestRouter` answers them. `StateFile` keeps small state, and `Backoff` spaces retries.

// Append-only event logs whose batches are stored as chunks and recorded in the custody log.
//
// `EventLogExtension` plugs it in. `LogService` appends and sends, `LogReader` queries, and `LogVerifier` checks.
// Events wait in a `LogSpool` until holders have them.

// Attested jobs: a worker answers a question about a vault, and the person who asks never gets the vault's key.
//
// `JobExtension` plugs it in. Attestation, Formats and Rules are pure. Owner, Trustee, Worker and Requester carry out
// one role each. It builds on Sharing, Search and EventLogs.

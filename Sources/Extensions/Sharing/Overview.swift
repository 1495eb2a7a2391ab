// Read access for other people: shares of single snapshots, and vault keys that trustees hold.
//
// `SharingExtension` plugs it in. `ShareService` and `TrustService` are the owner's side, `ActAsTrustee` is the
// holder's, and `ReadShare` and `ReadVault` are the reader's.

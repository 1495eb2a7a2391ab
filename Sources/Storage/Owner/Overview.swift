// The owner role: back up, restore, audit, repair and prune. Every service takes an `OwnerContext`.
//
// A folder may use only those before it: `Context`, `Transfer`, `Manifests`, `History`, `Audit`, `Repair`, `Backup`.
// `Restore` follows `History`, and no other folder uses it.
//
// Entry points: `Backup`, `Restore`, `Audit`, `Heal`, `Prune` and `Recover`. `RestoreOutlook` decides whether data is
// safe.

// Search in the texts of a vault, by keyword and by meaning, on the machine of its owner or of a reader.
//
// `SearchExtension` plugs it in. The daemon fetches texts into a `TextIndex` (`IndexVaultRequest`). The command does
// the rest (`VaultSearch`), because the service may not start a sandbox.

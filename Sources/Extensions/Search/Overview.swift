// Search in the texts of a vault, by keyword and by meaning, on the machine of its owner or of a reader.
//
// `SearchExtension` plugs it in. The daemon fetches texts into a `TextIndex` (`IndexVaultRequest`). `VaultSearch` does the
// rest: in a command's process, or in the daemon for programs and after backups.

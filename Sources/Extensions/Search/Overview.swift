// Keyword search in the texts of a vault, on the owner's machine.
//
// `SearchExtension` plugs it in. `IndexVaultRequest` fills a `TextIndex`, and `AskVaultRequest` queries it.

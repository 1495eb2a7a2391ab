// What `quloud mount` and `quloud find` do for every entry and block. Unlike the CLI, this target is optimized.
//
// `SnapshotFiles` is the mounted tree, and `SpooledTable` lays out a table of any length.

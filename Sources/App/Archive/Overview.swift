// Writes the folders of a snapshot as archives, with libarchive.
//
// `SnapshotDump` serves `quloud dump`, and `FolderArchive` serves downloads from the web UI.

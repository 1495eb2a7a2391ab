// The file system: the holder's blobs, the folders that are backed up, and the folders that are restored into.
//
// Entry points: `FileBlobStore`, `FileSourceTree` and `FileRestoreTree`. `AtomicFile` writes small files durably.

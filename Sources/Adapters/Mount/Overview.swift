// A read-only FUSE file system. The command line supplies its contents.
//
// `Mount` serves a `MountedTree`.

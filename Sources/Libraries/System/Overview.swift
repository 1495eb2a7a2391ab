// Thin wrappers around Linux: file descriptors, child processes, the terminal and logging.
//
// Start with `FileDescriptor`, `ChildProcess` and `Logger`. Blocking calls run on a `BlockingPool`, never on the
// cooperative pool.

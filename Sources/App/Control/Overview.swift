// The control socket, over which commands have the daemon carry out operations.

// The composition root: the only target that connects ports to adapters.
//
// `Node` lists the components, which a supervisor runs for `Daemon` or for one command. `QuloudNode` is what commands
// call. `NodeExtensions` is the one list of extensions.

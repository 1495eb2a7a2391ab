// The composition root: the only target that connects ports to adapters.
//
// `QuloudNode` is what commands call. `NodeAssembly` opens a node from its `Configuration`, `NodeDaemon` runs it, and
// `ControlServer` takes operations from commands.
//
// `NodeExtensions` is the one list of extensions.

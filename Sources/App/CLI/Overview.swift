// The `quloud` program: it parses arguments, asks a node to perform an operation, and prints the report.
//
// Each command is a type in `Commands`, by topic. `Session` uses the running daemon, or opens the node itself. Commands
// contain no rules.

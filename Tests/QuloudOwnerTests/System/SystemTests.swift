import QuloudTestTraits
import Testing

/// Owners, holders and a broker in one process.
@Suite(.virtualTime, .timeLimit(.minutes(10))) enum SystemTests {}

import QuloudCore

/// What is missing from a result that a command has shown. With exit status 3 it is a warning, since the work was done.
struct Shortfall: ExplainedError {
    let failure: Failure
}

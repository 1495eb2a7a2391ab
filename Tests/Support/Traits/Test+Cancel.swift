#if !compiler(>=6.3)
    package import Testing

    extension Test {
        /// Swift 6.2 cannot skip a test that has begun. The runner recognizes this error, and counts the test as skipped.
        package static func cancel(_ reason: String) throws -> Never {
            throw Cancelled(description: "cannot run here: " + reason)
        }

        private struct Cancelled: Error, CustomStringConvertible {
            let description: String
        }
    }
#endif

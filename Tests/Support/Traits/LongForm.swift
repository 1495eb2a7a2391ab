import Glibc
package import Testing

/// Whether variants and long stories run. A plain `scripts/test` turns them off.
package let isLongForm = getenv("QULOUD_TEST_FORM").map { String(cString: $0) } != "short"

extension Trait where Self == ConditionTrait {
    /// A variant or a long story. The runner recognizes the comment, and does not count such a test as skipped.
    package static var longForm: Self { .enabled(if: isLongForm, "long form") }
}

/// What sealed bytes depend on besides the plaintext and the owner's keys: enough to make the same bytes again from a file that
/// did not change, whatever is set by then.
package enum SealingRecipe: Sendable, Equatable {
    /// As it is.
    case stored
    /// zstd's level, and the version of its library: another one may make other bytes of the same.
    case zstd(level: Int, library: UInt32)
}

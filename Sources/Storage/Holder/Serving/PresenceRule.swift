import QuloudCore
import QuloudCrypto

/// Which of two processes with one node key gives way: pure, and the two agree.
package enum PresenceRule {
    /// Whoever serves already stays, of two that serve the one that did so first, of two that are about to the one that drew
    /// less.
    package static func yields(_ mine: PresenceClaim, to other: PresenceClaim) -> Bool {
        guard mine.node == other.node, mine.incarnation != other.incarnation else { return false }
        switch (mine.since, other.since) {
        case (nil, .some): return true
        case (.some, nil): return false
        case (nil, nil): return other.incarnation < mine.incarnation
        case (let mySince?, let since?): return (since, other.incarnation) < (mySince, mine.incarnation)
        }
    }
}

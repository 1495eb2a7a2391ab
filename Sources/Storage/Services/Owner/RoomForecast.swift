/// What making room in an own store would do.
package struct RoomForecast: Codable, Sendable, Equatable {
    package var store: String
    /// About how much would be deleted from it at once, including what was pruned earlier.
    package var bytes: Int64
    /// It would have no whole snapshot until it has caught up.
    package var deletesLastSnapshot: Bool
}

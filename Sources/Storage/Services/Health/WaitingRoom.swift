/// A room that waits for this node's user.
package struct WaitingRoom: Codable, Sendable, Equatable {
    package enum Action: String, Codable, Sendable { case tally, join, open, answer, close }

    package var room: String
    package var name: String
    /// The `quloud room` command to run: "tally", "join", "open", "answer" or "close".
    package var action: Action

    package init(room: String, name: String, action: Action) {
        (self.room, self.name, self.action) = (room, name, action)
    }
}

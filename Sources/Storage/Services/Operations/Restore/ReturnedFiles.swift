/// What became of the tokens, keys, passwords and exclude files that the recovered settings depend on.
package struct ReturnedFiles: Codable, Sendable, Equatable {
    package struct Restored: Codable, Sendable, Equatable {
        package var purpose: String
        /// In the data directory. The configuration names it now.
        package var file: String

        package init(purpose: String, file: String) { (self.purpose, self.file) = (purpose, file) }
    }

    package struct Lacking: Codable, Sendable, Equatable {
        package var purpose: String
        /// Why it did not come back.
        package var reason: String
        /// How to supply it.
        package var hint: String

        package init(purpose: String, reason: String, hint: String) {
            (self.purpose, self.reason, self.hint) = (purpose, reason, hint)
        }
    }

    package var restored: [Restored] = []
    package var lacking: [Lacking] = []

    package init() {}
}

/// Expands "~/" where no shell has done so: in quotes, in the configuration, and in files of patterns.
package struct HomeFolder: Sendable, Equatable {
    private let path: [UInt8]

    /// - Parameter path: absolute; with an empty one, nothing is expanded.
    package init(_ path: String = "") { self.path = Array(path.utf8) }

    package func expanding(path typed: [UInt8]) -> [UInt8] {
        guard !path.isEmpty, typed == Array("~".utf8) || typed.starts(with: "~/".utf8) else { return typed }
        return path == Array("/".utf8) && typed.count > 1 ? Array(typed.dropFirst()) : path + typed.dropFirst()
    }

    /// "~" and "~/" alone stay patterns for that name.
    package func expanding(pattern typed: [UInt8]) -> [UInt8] {
        let negation = Array(typed.prefix(1).filter { $0 == UInt8(ascii: "!") })
        let rest = Array(typed.dropFirst(negation.count))
        return rest.count > 2 ? negation + expanding(path: rest) : typed
    }
}

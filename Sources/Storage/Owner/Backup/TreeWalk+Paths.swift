import QuloudCore

extension TreeWalk {
    static func join(_ directory: SystemPath, _ name: [UInt8]) -> SystemPath {
        directory + [UInt8(ascii: "/")] + name
    }
    static func name(of path: SystemPath) -> [UInt8] { Array(path.dropFirst(parent(of: path).count + 1)) }
    static func parent(of path: SystemPath) -> SystemPath {
        guard let slash = path.lastIndex(of: UInt8(ascii: "/")) else { return [] }
        return Array(path[..<slash])
    }
}

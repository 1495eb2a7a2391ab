/// Where this program is, and how to start it again.
package enum OwnProgram {
    private static let bundledName = "/quloud.elf"

    /// The folder with the program, its libraries and their loader, if it was started from the self-contained archive.
    package static let bundle: String? = {
        let path = String(decoding: ProcessArguments.all().first ?? [], as: UTF8.self)
        guard path.hasPrefix("/"), path.hasSuffix(bundledName) else { return nil }
        return String(path.dropLast(bundledName.count))
    }()

    /// A program, and the arguments that precede this program's own.
    package static var command: (program: String, arguments: [String]) {
        guard let bundle else { return ("/proc/self/exe", []) }
        return (loader(in: bundle), ["--library-path", bundle, bundle + bundledName])
    }

    /// The loader has this name because the process takes it.
    package static func loader(in bundle: String) -> String { bundle + "/quloud" }
}

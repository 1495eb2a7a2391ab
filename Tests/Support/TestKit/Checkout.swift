import Glibc

/// The source tree whose documents, vectors and scripts the tests use.
package enum Checkout {
    /// The scripts compile a copy of the sources, and name the original in `QULOUD_CHECKOUT`.
    package static let root: String = {
        if let named = getenv("QULOUD_CHECKOUT") { return String(cString: named) }
        return "/" + #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
    }()

    package static func path(_ name: String) -> String { root + "/" + name }
}

import QuloudCore

extension PipedTree {
    /// A pipe has no file system, and its size of 0 says nothing: it is read every time.
    package func volume(at path: SystemPath) -> SourceVolume { .unknown }
}

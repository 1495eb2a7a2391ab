import Glibc

/// The words that this process was started with, byte for byte.
package enum ProcessArguments {
    package static func all() -> [[UInt8]] {
        let words = UnsafeBufferPointer(start: CommandLine.unsafeArgv, count: Int(CommandLine.argc))
        return words.compactMap { word in
            word.map { Array(UnsafeRawBufferPointer(start: $0, count: strlen($0))) }
        }
    }
}

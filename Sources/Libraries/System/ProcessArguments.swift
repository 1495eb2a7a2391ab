import CSystem
import Glibc

/// The words that this process was started with, byte for byte.
package enum ProcessArguments {
    package static func all() -> [[UInt8]] {
        var words: [[UInt8]] = []
        while let word = quloud_arguments()[words.count] {
            words.append(Array(UnsafeRawBufferPointer(start: word, count: strlen(word))))
        }
        return words
    }
}

/// Calls with C strings, of which the last is NULL.
func withCStrings<Value>(_ words: [[UInt8]], _ body: ([UnsafeMutablePointer<CChar>?]) -> Value) -> Value {
    let strings = words.map { word in strdup(word.map { CChar(truncatingIfNeeded: $0) } + [0]) }
    defer { for string in strings { free(string) } }
    return body(strings + [nil])
}

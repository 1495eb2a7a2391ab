import QuloudCore
import QuloudCrypto
import QuloudJobs
import QuloudSearch
import QuloudStores
import Synchronization

final class Box<Value: Sendable>: Sendable {
    private let kept: Mutex<Value>

    init(_ value: Value) { kept = Mutex(value) }

    var value: Value {
        get { kept.withLock { $0 } }
        set { kept.withLock { $0 = newValue } }
    }

    func change<Result: Sendable>(_ work: (inout Value) -> Result) -> Result { kept.withLock { work(&$0) } }
}

/// A vault's files in memory.
struct Papers: VaultFiles {
    static let model = Array("GGUF and some weights".utf8)
    static let lease = "The lease ends on 31 March 2031."

    var contents = [
        "/lease.txt": Array(lease.utf8), "/recipe.txt": Array("Plums and sugar make jam.".utf8), "/small.gguf": model,
    ]
    /// Thrown by each read of a text.
    var failure: (any Error)?
    let roots = [SHA256.hash([1])]

    func each(_ visit: (VaultFile) async throws -> Bool) async throws {
        for (path, bytes) in contents.sorted(by: { $0.key < $1.key }) {
            let file = VaultFile(path: path, size: Int64(bytes.count), stamp: "1") { [failure] offset, count in
                if let failure, path.hasSuffix(".txt") { throw failure }
                return Array(bytes.dropFirst(Int(offset)).prefix(count))
            }
            guard try await visit(file) else { return }
        }
    }
}

/// Its model repeats the line of the prompt that has a date.
final class FakeSandbox: Sandbox {
    private struct Model: PinnedModel {
        let digest: Bytes32
        let sandbox: FakeSandbox

        func cache() {}

        func answer(_ prompt: String, _ parameters: JobParameters) -> String {
            sandbox.willRun.value()
            return sandbox.greeting.value + (prompt.split(separator: "\n").first { $0.contains("2031") } ?? "no idea")
        }
    }

    let runtime = Box(SHA256.hash([7]))
    let reader = Box<(any DocumentReader)?>(nil)
    let greeting = Box("")
    let willRun = Box<@Sendable () -> Void>({})

    var documents: (any DocumentReader)? { reader.value }

    func check() {}
    func runtimeDigest() -> Bytes32 { runtime.value }
    func cachedModel(_ digest: Bytes32) -> (any PinnedModel)? { nil }
    func openIndex() async throws -> any TextIndex { try await SQLiteTextIndex.open(at: nil) }

    func load(_ file: VaultFile) async throws -> any PinnedModel {
        Model(digest: SHA256.hash(try await file.read(0, Int(file.size))), sandbox: self)
    }
}

import FoundationEssentials
import QuloudCore
import QuloudJobs

/// One request to a `llama-server` that lives only for it, on the sandbox's own loopback.
///
/// `llama-embedding` would be simpler, but it prints through a queue that it drops when it exits, and so loses vectors.
enum EmbeddingCall {
    /// The answer in OpenAI's format.
    struct Answer: Decodable {
        private struct Item: Decodable {
            let index: Int
            let embedding: [Float]
        }

        private let data: [Item]

        var vectors: [[Float]] { data.sorted { $0.index < $1.index }.map(\.embedding) }
    }

    static let options = [
        "--embeddings", "--parallel", "1", "--ctx-size", "512", "--batch-size", "512", "--ubatch-size", "512",
    ]

    /// Starts the server that follows it, sends it the request at descriptor 4, and prints the response.
    static let launcher = [
        "/bin/bash", "-c",
        #"""
        "$0" "$@" --host 127.0.0.1 --port 8080 >&2 &
        ask() { { cat >&9 && cat <&9; } 9<>/dev/tcp/127.0.0.1/8080; }
        until printf 'GET /health HTTP/1.0\r\n\r\n' | ask 2>/dev/null | grep -q '^HTTP/1.. 200'; do
            kill -0 $! 2>/dev/null || { wait $!; exit; }
            sleep 0.05
        done
        ask </proc/self/fd/4
        """#,
    ]

    static func request(_ texts: [String]) -> [UInt8] {
        let body = (try? JSONEncoder().encode(["input": texts])) ?? Data()
        let head = "POST /v1/embeddings HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: \(body.count)"
        return Array("\(head)\r\n\r\n".utf8) + body
    }

    static func vectors(in response: [UInt8]) throws(JobError) -> [[Float]] {
        let body = response.drop { $0 != UInt8(ascii: "{") }
        guard let answer = try? JSONDecoder().decode(Answer.self, from: Data(body)) else {
            let text = String(decoding: body.prefix(300), as: UTF8.self).plain(sizeMax: 300)
            throw JobError(.runtimeFailed, "llama-server returned no embeddings: \(text)")
        }
        return answer.vectors
    }
}

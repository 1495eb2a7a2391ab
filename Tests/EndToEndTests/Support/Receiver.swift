import Foundation
import Glibc
import QuloudSystem
import QuloudTestKit

/// A web server that notes what is posted to it. What `answer` in its folder says is the status it answers with; "hang" for none.
/// A text after the status is the body of the answer.
final class Receiver: Sendable {
    struct Post: Decodable, Sendable {
        let path: String
        let headers: [String: String]
        let body: String
        let status: Int

        func object() -> [String: String] {
            let fields = (try? JSONSerialization.jsonObject(with: Data(body.utf8))) as? [String: Any] ?? [:]
            return fields.mapValues { "\($0)" }
        }
    }
    let address: String
    private let folder: String
    private let process: ChildProcess

    private static let program = """
        import http.server, json, os, sys, time
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers.get("Content-Length") or 0)).decode()
                answer = open("answer").read().strip() if os.path.exists("answer") else "200"
                if answer == "hang": time.sleep(600)
                code, _, text = answer.partition(" ")
                status = int(code)
                with open("posts", "a") as posts:
                    posts.write(json.dumps({"path": self.path, "headers": dict(self.headers), "body": body, "status": status}) + "\\n")
                self.send_response(status)
                self.end_headers()
                self.wfile.write((text or "that is all").encode())
            def log_message(self, *_): pass
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.daemon_threads = True
        with open("port.new", "w") as port: port.write(str(server.server_port))
        os.rename("port.new", "port")
        server.serve_forever()
        """

    init(in folder: String) async throws {
        self.folder = folder
        try Self.program.write(toFile: folder + "/receiver.py", atomically: true, encoding: .utf8)
        process = try await Program.start(
            ["-c", "cd \(folder) && exec python3 receiver.py"], output: folder + "/receiver.log", home: folder, [:],
            program: "/bin/sh")
        try await eventually("the receiver listens") { access(folder + "/port", F_OK) == 0 }
        address = "http://127.0.0.1:" + (try String(contentsOfFile: folder + "/port", encoding: .utf8))
    }

    deinit { process.signal(SIGKILL) }

    var posts: [Post] {
        let text = (try? String(contentsOfFile: folder + "/posts", encoding: .utf8)) ?? ""
        return text.split(separator: "\n").compactMap { try? JSONDecoder().decode(Post.self, from: Data($0.utf8)) }
    }

    func answer(_ text: String) throws { try text.write(toFile: folder + "/answer", atomically: true, encoding: .utf8) }
}

import QuloudCore

/// `quloud page`: lets whoever may ask the node in at its page.
package struct OpenPageRequest: Operation {
    package static let name = "page"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> PageInvitation {
        guard node.isRunning else {
            throw Failure(
                .notFound, "cannot open the web UI: the daemon is not running",
                hint: "start it with `systemctl start quloud`, or in the foreground with `quloud node`")
        }
        guard let openPage = node.openPage else {
            throw Failure(
                .notFound, "this node is not serving the web UI",
                hint: "set `[page] enabled = true`, run `quloud reload`, and check the daemon log")
        }
        return openPage()
    }
}

package struct PageInvitation: Codable, Sendable, Equatable {
    /// The web UI's address, without the code; nil if it is served only on the Unix socket.
    package var address: String?
    package var socket: String?
    /// The SHA-256 of the certificate, if the node made it itself.
    package var fingerprint: String?
    /// The node runs in a container, so other machines need its host's address instead of the one in `address`.
    package var isInContainer: Bool?
    /// A one-time login code.
    package var code: String
    package var goodForSeconds: Double

    package init(address: String?, socket: String?, code: String, goodFor span: Duration) {
        (self.address, self.socket, self.code, goodForSeconds) = (address, socket, code, span.inSeconds)
    }
}

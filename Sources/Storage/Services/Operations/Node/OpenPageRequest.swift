import QuloudCore

/// `quloud page`: lets whoever may ask the node in at its page.
package struct OpenPageRequest: Operation {
    package static let name = "page"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> PageInvitation {
        guard node.isRunning else {
            throw Failure(
                .notFound, "no node is running here, and only a running one serves the page",
                hint: "quloud node runs it in the foreground, systemctl start quloud as a service")
        }
        guard let openPage = node.openPage else {
            throw Failure(
                .notFound, "this node serves no page",
                hint: "set [page] enabled = true, run quloud reload, and look into the log of the node")
        }
        return openPage()
    }
}

package struct PageInvitation: Codable, Sendable, Equatable {
    /// Where the page is, without a code; nil when it is served on the Unix socket only.
    package var address: String?
    package var socket: String?
    /// Good once.
    package var code: String
    package var goodForSeconds: Double

    package init(address: String?, socket: String?, code: String, goodFor span: Duration) {
        (self.address, self.socket, self.code, goodForSeconds) = (address, socket, code, span.inSeconds)
    }
}

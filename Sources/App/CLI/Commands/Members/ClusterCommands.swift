import QuloudCore
import QuloudMembership
import QuloudPresentation
import QuloudServices

struct HubStatusCommand: Command {
    func run(_ session: Session) async throws { try session.show(try await session.perform(HubStatusRequest())) }
}

struct ChangeHostsCommand: Command {
    var request: ChangeHostsRequest

    func run(_ session: Session) async throws { try session.show(try await session.perform(request)) }
}

struct OfferHostCommand: Command {
    var request: OfferHostRequest

    func run(_ session: Session) async throws {
        let status = try await session.perform(request)
        session.output.result(status, text: lines(status).map(SafeText.line).joined(separator: "\n"))
    }

    private func lines(_ status: HubStatus) -> [String] {
        let host = status.hosts.first?.name ?? "the broker host"
        guard !request.withdraws else {
            return [
                "withdrew the offer; this node runs no server for the broker",
                "If it was a co-host, run `quloud hub remove` on \(host).",
            ]
        }
        guard let offer = status.offers.first else { return ["updated the offer; this node is a co-host already"] }
        return [
            "offered to be a co-host at \(offer.address), with route port \(request.routePort)",
            "Next, on \(host): quloud hub add \(Wording.argument(offer.name))"
                + (status.isCluster ? "" : " OTHER-MEMBER"),
        ]
    }
}

extension Session {
    fileprivate func show(_ status: HubStatus) throws {
        output.result(status, text: status.text)
        try conclude(status.isWorking == false ? Failure(.partly, []) : status.findings.shortfall)
    }
}

import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudMembership
import QuloudNATS
import QuloudRuntime
import QuloudSystem

/// Joins an open network with its link.
struct OpenJoining: NetworkEntry {
    let link: OpenLink
    let address: HostAndPort
    let isPseudonymous: Bool
    /// Of the owner that is about to be recovered.
    let seat: Bytes32?
    /// Set if the host knew that seat.
    let hadSeat = Latest(false)

    /// The host gathers joins before it reloads its broker.
    static let loginAttempts = 80

    func overrides(in directory: DataDirectory) -> [ConfigurationOverride] {
        var own = [("strangers.link", link.description), ("holder.enabled", "false")]
        if isPseudonymous { own += [("strangers.pseudonymous", "true"), ("node.name", "anonymous")] }
        return brokerOverrides(in: directory) + own.map { ConfigurationOverride(key: $0.0, value: $0.1, flag: "join") }
    }

    func run(in directory: DataDirectory) async throws -> String {
        let keys = try directory.nodeKeys()
        let shown = try await shownAuthority()
        guard Certificates.fingerprint(pem: shown).map(link.isOf) == true else {
            throw Failure(
                .wrongKey, "the broker at \(address) is not the one that this link was made for",
                hint: "check that the link was copied correctly")
        }
        try await NATSProvider.visiting(url, trusting: shown, in: directory) { broker in
            hadSeat.set(try await Self.enter(link, at: broker, as: keys, seat: seat ?? link.seat(of: keys)))
            try await BrokerDoor.tryLogin(
                broker.loggingIn(as: keys, savedIn: directory.login), attempts: Self.loginAttempts)
        }
        try AtomicFile.write(shown, to: Array(directory.authority.utf8), permissions: 0o644, replacing: true)
        return address.description
    }

    /// - Returns: whether the host knew the seat or the node.
    @discardableResult
    static func enter(_ link: OpenLink, at broker: NATSSettings, as keys: NodeKeys, seat: Bytes32) async throws -> Bool
    {
        /// Each on a connection of its own, because the host ends long visits.
        func ask(_ work: ProofOfWork) async throws -> StrangerAnswer {
            do {
                let visit = try await BrokerDoor.visit(broker, as: BrokerConfig.Strangers.visitor(link.password))
                let line = PatientDoorLine(line: visit, time: SystemTime())
                return try StrangerAnswer(
                    encoded: try await line.ask(StrangerRequest.joining(link.authority, as: keys, seat: seat, work)))
            } catch let error as FabricError where error.kind == .denied {
                throw Failure(
                    .failed,
                    "the broker does not accept this link: it is mistyped or was replaced, or the network is no longer open",
                    hint:
                        "get the current link from the network's host, and join with it; keep --recover if this machine replaces a lost one"
                )
            }
        }
        let answer = try await ask(.none)
        guard case .work(let bits, let challenge) = answer else {
            try answer.admission()
            return true
        }
        try await ask(ProofOfWork.solve(challenge, bits: bits, for: keys.id)).admission()
        return false
    }
}

import FoundationEssentials
import QuloudControl
import QuloudCore
import QuloudDaemon
import QuloudNATS
import QuloudServices
import QuloudSystem

extension ForeignParser {
    /// Lines of JSON: over the control socket, and from brokers.
    static let control = [controlRequest, controlAnswer, brokerGreeting]

    private static let controlRequest = ForeignParser("control-request") {
        let requests: [any Operation] = [
            BackupRequest(
                paths: ["/home/a"], label: "x", excludes: ["*.tmp"], chunking: "fixed", forcesReading: true,
                vault: "photos"),
            SnapshotsRequest(), ListRequest(snapshot: "latest", path: "a", directory: "/home"),
            RestoreRequest(
                snapshot: "ab", paths: [RawText(bytes: [0x2F, 0xFF]), "$'a'"], target: "/tmp/x", overwrite: true),
            AuditRequest(sample: 7, node: "ab", chunk: "cd"), HealRequest(), StatusRequest(),
            ForgetRequest(snapshots: ["ab", "latest"]), PruneRequest(isDry: true), UndeleteRequest(snapshot: "cd"),
            VaultsRequest(), RotateRequest(vault: "photos", reseals: true),
            CustodyLogRequest(about: "photos", limit: 5), VerifyCustodyRequest(chain: "photos", hashes: ["ab"]),
        ]
        return try requests.map { Array(try JSONEncoder().encode(OperationEnvelope($0))) }
    } parse: { bytes in
        let operation = try OperationEnvelope(bytes, among: NodeExtensions.operations).operation
        let again = try JSONEncoder().encode(OperationEnvelope(operation))
        let read = try OperationEnvelope(Array(again), among: NodeExtensions.operations).operation
        return .promise(isSame(operation, read), "read again it is another request")
    }

    private static func isSame<Known: Operation>(_ known: Known, _ other: any Operation) -> Bool {
        (other as? Known) == known
    }

    private static let controlAnswer = ForeignParser("control-answer") {
        let answers: [OperationAnswer<ListReport>] = [
            .event(.progress(ProgressReport(phase: .backup))), .event(.entries([])),
            .event(.note(NoteReport(isWarning: true, subject: "a", text: "b"))),
            .failed(Failure(.partly, "what", hint: "how")),
        ]
        return try answers.map { Array(try JSONEncoder().encode($0)) }
    } parse: { bytes in
        let answer = try JSONDecoder().decode(OperationAnswer<ListReport>.self, from: Data(bytes))
        let again = try JSONEncoder().encode(answer)
        return .promise(
            try JSONDecoder().decode(OperationAnswer<ListReport>.self, from: again) == answer,
            "read again it is another answer")
    }

    private static let brokerGreeting = ForeignParser("broker-greeting") {
        let info =
            #"INFO {"server_name":"a","version":"2.10.1","max_payload":1048576,"jetstream":true,"tls_verify":false}"#
        return [Array(info.utf8)]
    } parse: { bytes in
        guard let info = NATSServerInfo(line: bytes) else { return .refused }
        _ = ServerVersion(in: info.version)
        return .taken
    }
}

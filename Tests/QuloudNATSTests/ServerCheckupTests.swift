import Testing

@testable import QuloudNATS

@Suite struct ServerCheckupTests {
    @Test(arguments: [nil, false] as [Bool?]) func onlyLastingSilenceIsAFault(state: Bool?) {
        var checkup = ServerCheckup()
        let faults = [state, state, true, state, state, state].map { checkup.fault(in: .init(hasJetStream: $0)) != nil }
        #expect(faults == [false, false, false, false, false, true])
    }

    @Test func aClientCannotForgeAWriteError() {
        var checkup = ServerCheckup()
        let faults = [
            "[ERR] 10.0.0.9:4 - cid:7 - Critical write error", "[ERR] RAFT [a - b] Critical write error: EIO",
        ]
        .map { checkup.fault(in: .init(hasJetStream: true, log: $0)) != nil }
        #expect(faults == [false, true])
    }
}

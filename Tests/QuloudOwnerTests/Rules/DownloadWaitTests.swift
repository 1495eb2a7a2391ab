import QuloudCore
import Testing

@testable import QuloudOwner

struct DownloadWaitTests {
    /// Its first request, at 0 s, timed out.
    private var silent: DownloadWait {
        var wait = DownloadWait()
        wait.apply(.timedOut(after: .seconds(8)), at: .seconds(8))
        return wait
    }

    private func retry(_ wait: DownloadWait, at second: Int, workSince start: Int = 0) -> DownloadWait.Retry {
        wait.retry(at: .seconds(second), forWorkSince: .seconds(start))
    }

    @Test func theBudgetIsSpentOnceForAllChunks() {
        #expect(!DownloadWait().isSilent(at: .zero) && retry(DownloadWait(), at: 0) == .within(.seconds(30)))
        var wait = silent
        #expect(wait.isSilent(at: .seconds(8)))
        #expect(retry(wait, at: 8) == .within(.seconds(30)) && retry(wait, at: 28) == .within(.seconds(10)))
        wait.apply(.timedOut(after: .seconds(10)), at: .seconds(38))
        #expect(retry(wait, at: 38) == .notNow)
    }

    @Test func oneRequestNowAndThenFindsOutWhetherItIsBack() {
        var wait = silent
        #expect(retry(wait, at: 48) == .probe)
        wait.apply(.probed, at: .seconds(48))
        #expect(retry(wait, at: 48) == .notNow && retry(wait, at: 78) == .probe)
        #expect(!wait.isSilent(at: .seconds(48) + DownloadWait.memory))
        wait.apply(.answered, at: .seconds(80))
        #expect(!wait.isSilent(at: .seconds(80)))
    }

    @Test func newWorkGetsANewBudget() {
        var wait = silent
        #expect(retry(wait, at: 37, workSince: 37) == .afresh(ifAlive: false))
        wait.apply(.timedOut(after: .seconds(30)), at: .seconds(38))
        #expect(retry(wait, at: 40, workSince: 39) == .afresh(ifAlive: true))
        #expect(retry(wait, at: 70, workSince: 69) == .afresh(ifAlive: false))
        wait.apply(.restarted, at: .seconds(70))
        #expect(retry(wait, at: 70, workSince: 69) == .within(.seconds(30)))
    }

    @Test func onlyABacklogThatOutlastsTheTimeoutSuggestsASlowLine() {
        var wait = silent
        wait.apply(.abandoned(bytes: 8192, askedAt: .zero), at: .seconds(8))
        #expect(wait.slowness == .unsuspected)
        wait.apply(.abandoned(bytes: 81_920, askedAt: .zero), at: .seconds(8))
        #expect(wait.slowness == .suspected && wait.backlogEnd == .seconds(11))
        wait.apply(.waitedInVain, at: .seconds(20))
        wait.apply(.abandoned(bytes: 819_200, askedAt: .seconds(50)), at: .seconds(58))
        #expect(wait.slowness == .ruledOut)
        wait.apply(.restarted, at: .seconds(60))
        #expect(wait.slowness == .unsuspected)
    }
}

import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

extension OwnerService {
    func sync(for token: RepairToken) -> DelegateSync { DelegateSync(RepairLine(context, token: token)) }

    /// Has holders prove the copies that a delegate reports.
    func learn(_ marks: [RepairPage.Mark], of token: RepairToken) async throws -> DelegateSync.News {
        let news = try await sync(for: token).learn(marks)
        if news.proved > 0 {
            let name = await peerNaming()(token.terms.delegate)
            logger.tell(
                .delegateCopiesProved,
                "holders proved \(Wording.count(news.proved, "replica")) that \(name) had restored",
                [.subject: .string(name), .replicas: .integer(news.proved)])
        }
        return news
    }

    /// The same before a token ends, which must not depend on the delegate. A repair finds the copies otherwise.
    func learnLastNews(of token: RepairToken) async {
        _ = try? await learn(sync(for: token).offer(), of: token)
    }
}

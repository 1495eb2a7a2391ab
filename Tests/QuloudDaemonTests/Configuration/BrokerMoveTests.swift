import Testing

@testable import QuloudConfiguration

@Suite struct BrokerMoveTests {
    @Test(arguments: [
        ("0.0.0.0:4222", "0.0.0.0:4999", true), ("0.0.0.0:4222", "127.0.0.1:4222", true),
        ("10.8.0.2:4222", "0.0.0.0:4222", false), ("127.0.0.1:0", "0.0.0.0:4222", false),
        ("0.0.0.0:4222", "0.0.0.0:4222", false),
    ])
    func leavingAnAddressThatMembersUseIsWarnedOf(old: String, new: String, warns: Bool) {
        var (before, after) = (Configuration(), Configuration())
        (before.broker.listen, after.broker.listen) = (old, new)
        #expect((after.brokerMoveWarning(since: before) != nil) == warns)
    }
}

import QuloudCore
import QuloudCrypto
import QuloudLinks
import QuloudRuntime
import QuloudTestKit

extension LinkWorld {
    /// A new member links to the others and asks who is there. It is removed in the middle of that, and goes on asking
    /// over the links that it has and can dial. The oracle checks that nobody answers any more.
    func playRemoval(of keys: NodeKeys, over fabric: SimulatedFabric) async {
        let (node, clock, entropy) = (keys.id, NodeClock(scheduler), freshEntropy())
        admit(node)
        let machine = addMachine("member to be removed", keys: keys, as: .owner)
        let connection = fabric.owner(as: node)
        let links = machine.start(over: connection, clock: clock)
        machine.run()
        let linked = LinkChannel(BrokerChannel(connection), links: links)
        let ask: @Sendable () async -> Bool = {
            await links.survey()
            let answers = await linked.askLinked(
                .announce, patience: .seconds(2), limit: 16,
                request: { address in
                    let context = RequestContext.fresh(for: nil, returnAddress: address, time: clock, entropy: entropy)
                    return OpenRequest(.announceRequest, context: context).encoded
                }, accept: { (answer: [UInt8]) -> Int? in answer.count })
            return !answers.isEmpty
        }
        let expel: @Sendable () -> Void = { [self] in
            remove(node)
            connection.setCut(true)
        }
        if await ask() { reach(.removedWhileLinked) }
        scheduler.after(steps: draw { $0.int(1...60) }, expel)
        _ = await ask()
        expel()
        for _ in 0..<2 {
            _ = await ask()
            try? await clock.sleep(for: .seconds(5))
        }
        machine.stop()
    }
}

import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import Testing

@testable import QuloudDaemon

@Suite struct PseudonymTests {
    @Test func theMarkIsAsSpecified() {
        let marked = Array<UInt8>(0..<27) + [0x13, 0x81, 0x6c, 0x81, 0x4d]
        #expect(RootSecret.isPseudonym(SecretBytes(copying: marked)))
        for index in marked.indices {
            var changed = marked
            changed[index] ^= 1
            #expect(!RootSecret.isPseudonym(SecretBytes(copying: changed)))
        }
    }

    @Test(arguments: [true, false]) func aNewRootSaysWhatItIs(isPseudonym: Bool) {
        #expect(RootSecret.isPseudonym(RootSecret.random(isPseudonym: isPseudonym)) == isPseudonym)
    }

    @Test func aPseudonymIsRecoveredOnlyWhereNobodyLearnsAName() throws {
        var member = Configuration()
        member.fabric.broker = .urls(["tls://hub.example:4222"])
        var stranger = member
        stranger.strangers.link = "quloud://hub.example:4222/" + String(repeating: "0", count: 64)
        var holder = stranger
        holder.strangers.capacity = 1
        var host = Configuration()
        host.broker.listen = "0.0.0.0:4222"
        for (configuration, isRescue) in [(member, false), (holder, false), (host, false), (Configuration(), true)] {
            #expect(throws: PseudonymRefusal.naming) {
                try PseudonymRefusal.check(isPseudonym: true, recoveredWith: configuration, isRescue: isRescue)
            }
        }
        for configuration in [stranger, Configuration()] {
            try PseudonymRefusal.check(isPseudonym: true, recoveredWith: configuration, isRescue: false)
        }
        stranger.strangers.isPseudonymous = true
        #expect(throws: PseudonymRefusal.hiding) {
            try PseudonymRefusal.check(isPseudonym: false, recoveredWith: stranger, isRescue: false)
        }
        try PseudonymRefusal.check(isPseudonym: nil, recoveredWith: stranger, isRescue: false)
    }
}

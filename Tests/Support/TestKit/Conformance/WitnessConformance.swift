package import QuloudCore
import QuloudCrypto

/// The contract of `WitnessStore`, rule by rule.
package enum WitnessStoreConformance: String, ConformanceRule {
    case theNameStays, replacesOnlyWhatWasNamed, aMemberHasSomeLogs

    /// Checks this rule against a fresh store. Throws `ConformanceFailure`, or whatever the store throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any WitnessStore>) async throws {
        let subject = try await make()
        let store = subject.port
        switch self {
        case .theNameStays:
            let names = [SHA256.hash([1]), SHA256.hash([2])]
            for name in names {
                try require(try await store.witnessName(drawing: name), is: names[0], "the first name")
            }
            try require(try await subject.reopen().witnessName(drawing: names[1]), is: names[0], "its name later")
        case .replacesOnlyWhatWasNamed:
            let (one, two) = (WitnessedLog(latest: [1]), WitnessedLog(latest: [2], refused: [3]))
            try require(try await store.witnessed(.numbered(1)), is: nil, "an unknown log")
            try require(
                try await store.keep(two, of: .numbered(1), for: [7], replacing: one), is: false, "after nothing")
            try require(try await store.keep(one, of: .numbered(1), for: [7], replacing: nil), is: true, "the first")
            try require(
                try await store.keep(two, of: .numbered(1), for: [7], replacing: nil), is: false, "another first")
            try require(
                try await store.keep(two, of: .numbered(1), for: [7], replacing: two), is: false, "after another")
            try require(try await store.witnessed(.numbered(1)), is: one, "what was kept")
            try require(try await store.keep(two, of: .numbered(1), for: [8], replacing: one), is: true, "the next")
            try require(try await subject.reopen().witnessed(.numbered(1)), is: two, "what is kept later")
        case .aMemberHasSomeLogs:
            let log = WitnessedLog(latest: [1])
            for number in 0..<UInt64(Limits.logsPerMemberMax) {
                try require(
                    try await store.keep(log, of: .numbered(number), for: [7], replacing: nil), is: true,
                    "log \(number)")
            }
            try require(try await store.keep(log, of: .numbered(99), for: [7], replacing: nil), is: false, "one more")
            try require(try await store.keep(log, of: .numbered(99), for: [8], replacing: nil), is: true, "another's")
            try require(
                try await store.keep(WitnessedLog(latest: [2]), of: .numbered(0), for: [7], replacing: log), is: true,
                "one of them again")
        }
    }
}

/// The contract of `WitnessCatalog`, rule by rule.
package enum WitnessCatalogConformance: String, ConformanceRule {
    case theLastWordCounts, evidenceStays, evidenceIsBounded

    /// Checks this rule against a fresh catalog. Throws `ConformanceFailure`, or whatever the catalog throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any OwnerCatalog>) async throws {
        let subject = try await make()
        let catalog = subject.port
        func word(_ witness: UInt64, _ note: UInt8) -> WitnessWord {
            WitnessWord(witness: .numbered(witness), key: SHA256.hash([note]), note: [note], at: Timestamp(seconds: 5))
        }
        func evidence(_ other: [UInt8]) -> ForkEvidence {
            ForkEvidence(witness: .numbered(3), own: [1], other: other, foundAt: Timestamp(seconds: 9))
        }
        switch self {
        case .theLastWordCounts:
            for word in [word(5, 1), word(4, 2), word(5, 3)] { try await catalog.keep(word) }
            try require(try await subject.reopen().witnessWords(), is: [word(4, 2), word(5, 3)], "their words")
        case .evidenceStays:
            for (other, isNew) in [([2], true), ([1, 1], true), ([2], false)] as [([UInt8], Bool)] {
                try require(try await catalog.keep(evidence(other)), is: isNew, "evidence that is new")
            }
            try await catalog.settle([2], at: Timestamp(seconds: 50))
            try await catalog.settle([2], at: Timestamp(seconds: 60))
            var settled = evidence([2])
            settled.settledAt = Timestamp(seconds: 50)
            try require(try await subject.reopen().forkEvidence(), is: [settled, evidence([1, 1])], "all evidence")
        case .evidenceIsBounded:
            for number in 0..<Limits.evidenceMax {
                _ = try await catalog.keep(evidence([UInt8(number & 255), UInt8(number >> 8)]))
            }
            try require(try await catalog.keep(evidence([7])), is: false, "one more")
            try require(try await catalog.forkEvidence().count, is: Limits.evidenceMax, "how many are kept")
        }
    }
}

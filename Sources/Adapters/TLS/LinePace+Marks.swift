import QuloudSystem

/// The carrier frames with which a link measures its one-way delay.
extension LinePace {
    mutating func mark(withFragments: Bool, at now: Double) -> CarrierMessage? {
        dueMark(withFragments: withFragments, at: now).map { .mark($0) }
    }

    func echo(of mark: UInt64, at now: Double) -> CarrierMessage { .echo(mark: mark, arrival: clock(at: now)) }
}

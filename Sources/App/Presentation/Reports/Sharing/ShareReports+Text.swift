import QuloudSharing

extension ShareReport {
    fileprivate var size: String {
        HumanText.count(Int(clamping: files), "file") + ", " + HumanText.bytes(Int(clamping: bytes))
    }
}

extension NewShareReport {
    /// With the code itself: it is meant for others.
    package var text: String {
        let what = "\(share.size), from snapshot \(shortID(share.snapshot))"
        let end = "To end the share: quloud share end \(shortID(share.id))\n"
        if let sealed {
            let check = (cardWords ?? []).joined(separator: " ")
            return "Only \(SafeText.line(share.recipient)) can open this share: \(what).\n\n\(sealed)\n\n"
                + "The recipient saves this line in FILE and runs: quloud open FILE --to DIR\n"
                + "Compare the contact card's verification words by phone: \(check)\n\(end)"
        }
        return "Anyone with this 12-word share code can read these files, and nothing else: \(what).\n\n"
            + "\(RecoveryWordsText.grid(words ?? []))\n"
            + "To open the share, run `quloud open --to DIR` on any node in this network and enter the code.\n\(end)"
    }
}

extension [ShareReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([
            ("share", .left), ("created", .left), ("for", .left), ("snapshot", .left), ("files", .right),
            ("size", .right), ("re-encrypted", .left),
        ])
        for share in self {
            table.add([
                shortID(share.id), time.date(share.madeAt), share.recipient, shortID(share.snapshot),
                HumanText.number(Int(clamping: share.files)), HumanText.bytes(Int(clamping: share.bytes)),
                share.isResealed ? "yes" : "no",
            ])
        }
        return table.text
    }
}

extension EndedShareReport {
    package var text: String {
        let told =
            "ended share \(shortID(id)): holders no longer serve the data encrypted for it. Offline holders will "
            + "be notified when they are back"
        let left =
            isResealed
            ? ""
            : "\na recipient who opened it may have kept the keys to its larger files; to invalidate them, run "
                + "`quloud key rotate VAULT --reseal`, then `quloud prune`"
        return told + left
    }
}

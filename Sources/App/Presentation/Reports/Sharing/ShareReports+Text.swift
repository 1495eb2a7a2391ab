import QuloudSharing

extension ShareReport {
    fileprivate var size: String {
        HumanText.count(Int(clamping: files), "file") + ", " + HumanText.bytes(Int(clamping: bytes))
    }
}

extension NewShareReport {
    /// With the code itself: it is meant for others.
    package var text: String {
        let what = "\(share.size), of snapshot \(shortID(share.snapshot))"
        let end = "To take it back: quloud share end \(shortID(share.id))\n"
        if let sealed {
            return "Only \(SafeText.line(share.recipient)) can read this with it: \(what).\n\n\(sealed)\n\n"
                + "On a node of that person: quloud open FILE --to DIR, with this line in FILE.\n"
                + "Compare by phone that it is the right card: \((cardWords ?? []).joined(separator: " "))\n\(end)"
        }
        return "Whoever has these 12 words can read this, and nothing else: \(what).\n\n"
            + "\(RecoveryWordsText.grid(words ?? []))\n"
            + "On any node of this fabric: quloud open --to DIR, which asks for the words.\n\(end)"
    }
}

extension [ShareReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([
            ("share", .left), ("made", .left), ("for", .left), ("snapshot", .left), ("files", .right), ("size", .right),
            ("kept as", .left),
        ])
        for share in self {
            table.add([
                shortID(share.id), time.date(share.madeAt), share.recipient, shortID(share.snapshot),
                HumanText.number(Int(clamping: share.files)), HumanText.bytes(Int(clamping: share.bytes)),
                share.isResealed ? "a copy" : "keys",
            ])
        }
        return table.text
    }
}

extension EndedShareReport {
    package var text: String {
        let told =
            "share \(shortID(id)) has ended: holders give nobody what was sealed for it. Those that are away are told when "
            + "they are back"
        let left =
            isResealed
            ? ""
            : "\nwho has opened it may have kept keys of its larger files: quloud key rotate --reseal, then "
                + "quloud prune, makes them worthless"
        return told + left
    }
}

extension ContactReport {
    package var text: String {
        "\(card)\n\nWhoever gets this line can share something with you. Compare these words by phone:\n"
            + "  \(words.joined(separator: " "))\n"
    }
}

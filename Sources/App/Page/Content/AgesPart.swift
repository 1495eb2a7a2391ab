import QuloudPresentation

/// How old the proofs of all copies are: a row for each friend, a column for each day, darker where there are more.
struct AgesPart {
    let friends: [FriendOverview]

    var html: HTML? {
        let rows = friends.filter { $0.proofAges.contains { $0 > 0 } }
        guard !rows.isEmpty else { return nil }
        return """
            <section id="ages" aria-labelledby="ages-title"><h2 id="ages-title">How fresh the proofs are</h2>
            <div class="scroll" tabindex="0" role="region" aria-label="Ages of proofs"><table class="ages">
            <thead><tr><th scope="col">Stored or proved</th>\(heads(rows[0].proofAges.count))<th scope="col">Half within</th></tr></thead>
            <tbody>\(rows.map(row))</tbody></table></div></section>
            """
    }

    private func heads(_ days: Int) -> [HTML] {
        let names = [0: "today", 7: "a week", 14: "2 weeks", 21: "3 weeks", days - 1: "30+"]
        return (0..<days).map { "<th scope=\"col\" aria-label=\"\($0) days ago\">\(names[$0] ?? "")</th>" }
    }

    private func row(_ friend: FriendOverview) -> HTML {
        let all = friend.proofAges.reduce(0, +)
        let cells = friend.proofAges.enumerated().map { day, count -> HTML in
            let when =
                day == 0 ? "today" : day == friend.proofAges.count - 1 ? "\(day) days ago or more" : "\(day) days ago"
            return """
                <td class="heat-\(Self.heat(count, of: all))" title="\(HumanText.count(count, "copy", "copies")) stored or proved \(when)">\
                <span class="spoken">\(count)</span></td>
                """
        }
        return
            "<tr><th scope=\"row\">\(friend.title)</th>\(cells)<td class=\"half\">\(half(friend.proofAges, of: all))</td></tr>"
    }

    /// 0 for none, to 6 for more than half: each step doubles.
    static func heat(_ count: Int, of all: Int) -> Int {
        guard count > 0, all > 0 else { return 0 }
        let share = Double(count) / Double(all)
        return 1 + [0.02, 0.06, 0.12, 0.25, 0.5].count { share > $0 }
    }

    private func half(_ ages: [Int], of all: Int) -> String {
        var sum = 0
        let day = ages.firstIndex { count in
            sum += count
            return sum * 2 >= all
        }
        return (day ?? 0) == 0 ? "a day" : HumanText.count((day ?? 0) + 1, "day")
    }
}

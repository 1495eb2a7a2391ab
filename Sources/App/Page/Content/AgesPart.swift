import QuloudPresentation

/// How old the proofs of all copies are: a row for each friend, a column for each day, darker where there are more.
struct AgesPart {
    let friends: [FriendOverview]

    var html: HTML? {
        let rows = friends.filter { $0.proofAges.contains { $0 > 0 } }
        guard !rows.isEmpty else { return nil }
        return """
            <section id="ages" aria-labelledby="ages-title"><h2 id="ages-title">Age of proofs</h2>
            <div class="scroll" tabindex="0" role="region" aria-label="Age of proofs by peer"><table class="ages">
            <thead><tr><th scope="col">Stored or audited</th>\(heads(rows[0].proofAges.count))<th scope="col">Median age</th></tr></thead>
            <tbody>\(rows.map(row))</tbody></table></div></section>
            """
    }

    private func heads(_ days: Int) -> [HTML] {
        let names = [0: "today", 7: "1 week", 14: "2 weeks", 21: "3 weeks", days - 1: "30+"]
        return (0..<days).map { day -> HTML in
            "<th scope=\"col\" aria-label=\"\(HumanText.count(day, "day")) ago\">\(names[day] ?? "")</th>"
        }
    }

    private func row(_ friend: FriendOverview) -> HTML {
        let all = friend.proofAges.reduce(0, +)
        let cells = friend.proofAges.enumerated().map { day, count -> HTML in
            let age = day == friend.proofAges.count - 1 ? "\(day) or more days" : HumanText.count(day, "day")
            let when = day == 0 ? "today" : "\(age) ago"
            return """
                <td class="heat-\(Self.heat(count, of: all))" title="\(HumanText.count(count, "copy", "copies")) uploaded or audited \(when)">\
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
        guard let day, day > 0 else { return "< 1 day" }
        return day == ages.count - 1 ? "\(day)+ days" : HumanText.count(day, "day")
    }
}

import QuloudPresentation
import QuloudServices

/// Who keeps what for whom, and how each did on the last thirty days.
struct FriendsPart {
    let friends: [FriendOverview]
    let holder: HolderStatus?
    let links: LinksStatus?
    let time: TimeText

    var html: HTML {
        let content: HTML =
            friends.isEmpty
            ? "<p>No peers yet. Run <code>quloud invite NAME</code> to invite one.</p>"
            : "<ul class=\"friends\">\(friends.map(row))</ul>"
        return """
            <section id="friends" aria-labelledby="friends-title"><h2 id="friends-title">Peers</h2>
            \(content)\(room)</section>
            """
    }

    private var room: HTML? {
        guard let holder else { return nil }
        let kept = "You store \(HumanText.bytes(Int(holder.storedBytes))) for peers"
        return "<p class=\"after quiet\">\(kept) and have space for \(HumanText.bytes(Int(holder.freeBytes))) more.</p>"
    }

    private func row(_ friend: FriendOverview) -> HTML {
        let name = friend.title
        let peer = links?.peer(friend.node)
        let path: String = peer.map { ", \($0.pathText)" } ?? ""
        return """
            <li><div class="who"><h3>\(name)</h3><p class="quiet">\(seen(friend))\(path)</p></div>
            <p class="shares">\(exchange(friend))</p>
            \(strip(friend))</li>
            """
    }

    private func seen(_ friend: FriendOverview) -> String {
        // Clocks differ by moments.
        guard let last = friend.lastSeen.map({ min($0, time.now) }) else { return "stores none of your data" }
        if let silent = friend.silentSeconds, silent > 0 { return "offline, last seen \(time.words(last))" }
        return "last seen \(time.words(last))"
    }

    private func exchange(_ friend: FriendOverview) -> HTML {
        let theirs: HTML = "stores <b>\(HumanText.bytes(Int(friend.keepsForUsBytes ?? 0)))</b> for you"
        guard let given = friend.keptHereBytes else { return theirs }
        let most = friend.grantBytes.map { " of \(HumanText.bytes(Int($0)))" } ?? ""
        return "\(theirs), you store <b>\(HumanText.bytes(Int(given)))</b>\(most)"
    }

    /// A bar for each day; its height is what was proved, on the scale of the best one.
    private func strip(_ friend: FriendOverview) -> HTML {
        let best = max(1, friend.days.map(\.proofs).max() ?? 1)
        let bars = friend.days.enumerated().map { index, day -> HTML in
            let share = Double(day.proofs) / Double(best)
            let height = day.proofs == 0 ? 2 : max(6, Int((share.squareRoot() * 24).rounded()))
            return """
                <rect class="\(tone(day))" x="\(index * 8)" y="\(24 - height)" width="6" height="\(height)" rx="1">\
                <title>\(title(day, daysAgo: friend.days.count - 1 - index))</title></rect>
                """
        }
        return """
            <svg class="strip" viewBox="0 0 \(friend.days.count * 8 - 2) 24" preserveAspectRatio="xMinYMid" role="img" aria-label="\(summary(friend))">\(bars)</svg>
            """
    }

    private func tone(_ day: FriendOverview.Day) -> String {
        if day.failures > 0 { return "loss" }
        if day.proofs > 0 { return "good" }
        return day.presence.map { $0 < 0.5 ? "attention" : "calm" } ?? "none"
    }

    private func title(_ day: FriendOverview.Day, daysAgo: Int) -> String {
        let when = daysAgo == 0 ? "Today" : daysAgo == 1 ? "Yesterday" : "\(daysAgo) days ago"
        let failed = day.failures > 0 ? ", \(HumanText.count(day.failures, "copy", "copies")) lost" : ""
        let there = day.presence.map { ", online for \(Int($0 * 100)) % of the day" } ?? ""
        return "\(when): \(HumanText.count(day.proofs, "proof"))\(failed)\(there)"
    }

    private func summary(_ friend: FriendOverview) -> String {
        let proved = friend.days.count { $0.proofs > 0 }
        let failures = friend.days.reduce(0) { $0 + $1.failures }
        return "\(friend.title) passed audits on \(proved) of the last \(friend.days.count) days; "
            + (failures == 0 ? "no copies were lost" : "\(HumanText.count(failures, "copy was", "copies were")) lost")
    }
}

extension FriendOverview {
    /// What people call it; else its label, or the beginning of its id.
    var title: String { name ?? (label.isEmpty ? shortID(node) : label) }
}

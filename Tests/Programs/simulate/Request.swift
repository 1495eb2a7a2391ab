import QuloudSimulation

/// What is to be simulated.
struct Request {
    /// A run of `--green` with this many seeds fails if it misses a story.
    static let greenCoverageSeeds = 200
    static let usage = """
        Usage: scripts/simulate [--debug] [--seconds S | --seeds N | --seed N [--verbose]] [--jobs J] [--first SEED]
                                [--until INVARIANT] [--green] [--links]
               scripts/simulate [--debug] --haul GIB
               scripts/simulate [--debug] --long-tail [all]
               scripts/simulate [--debug] --year [DAYS]
               scripts/simulate [--debug] --quiet [DAYS [SEED]] [--verbose]
               scripts/simulate [--debug] --members [SEEDS [FIRST]] [--verbose]
               scripts/simulate [--debug] --destinations [FILTER...] [SEED] [--sample] [--verbose]
               scripts/simulate [--debug] --sources [FILTER...] [SEED] [--sample] [--verbose]
               scripts/simulate [--debug] --cheats [SEEDS]
               scripts/simulate [--debug] --crashes [EVERY [FIRST]]
               scripts/simulate [--debug] --durability [NODES [PERCENT [YEARS]]]
               scripts/simulate [--debug] --scale [NODES [CHUNKS]]

          --debug         runs a debug build; the first option, if given
          --seconds S     goes on for so long (60)
          --seeds N       this many seeds
          --seed N        one seed; with --verbose everything that happens
          --first SEED    the first seed (1)
          --jobs J        processes at the same time (one for each core)
          --green         checks status against restores (green-is-true); \(greenCoverageSeeds) seeds or more must also reach every story
          --links         passes over the seeds whose nodes have no direct links, about half of them
          --haul GIB      sends so many gibibytes over 1 Mbit/s with 300 ms there and back, in simulated time, with cuts
          --long-tail     restores copies and pieces from friends of whom one has a slow line, or all a very slow one
          --year DAYS     lets a household back up for so many days (365), and shows month by month what that takes
          --quiet DAYS    checks that so many days (365) of ordinary life raise no alarm (quiet-when-well)
          --members SEEDS runs networks (200) through joins, reloads, clusters and a takeover (members-agree, reload-in-place)
          --destinations  runs every kind of destination in every state through every operation; filters such as `disk full backup,repair` choose cases, and --sample one or two of each row
          --sources       recovers a machine with every combination of sources; filters such as `first=disk late=bucket` choose cases, and --sample some
          --cheats SEEDS  lets a holder cheat in every way that is known, under so many seeds (100), and counts how often audits catch it
          --crashes       ends an owner at every write, or every so many from the first on, while chunks in pieces are placed, healed and forgotten, and starts it again
          --durability    loses and replaces friends' nodes, so many percent in a month (9 nodes, 5 %), and counts how often chunks go with them
          --scale         checks a statistical model against --durability, then runs it for a year (100,000 nodes, a billion chunks)
          --until NAME    ends with the first seed in which the invariant of that name does not hold

        Exit status 1 when an invariant does not hold.

        """
    var seconds: Int? = nil
    var first: UInt64 = 1
    var count: UInt64? = nil
    var jobs = 0
    var isVerbose = false
    var isGreen = false
    var needsLinks = false
    var until: String? = nil

    init?(_ arguments: [String]) {
        var rest = arguments[...]
        while let option = rest.popFirst() {
            if option == "--verbose" {
                isVerbose = true
                continue
            }
            if option == "--green" {
                isGreen = true
                continue
            }
            if option == "--links" {
                needsLinks = true
                continue
            }
            guard let text = rest.popFirst() else { return nil }
            if option == "--until" {
                guard Simulation.invariants.contains(text) else { return nil }
                until = text
                continue
            }
            guard let value = UInt64(text) else { return nil }
            switch option {
            case "--seconds": seconds = Int(clamping: value)
            case "--seeds": count = value
            case "--seed":
                first = value
                count = 1
            case "--first": first = value
            case "--jobs": jobs = Int(clamping: value)
            default: return nil
            }
        }
        if seconds == nil, count == nil { seconds = 60 }
    }
}

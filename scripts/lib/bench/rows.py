"""The rows of the table: what is compared, and what is to be reached."""

import dataclasses
import statistics

MIB = 1 << 20


@dataclasses.dataclass
class Spread:
    """Several runs of one thing."""
    median: float
    least: float
    most: float

    @classmethod
    def of(cls, values):
        return cls(statistics.median(values), min(values), max(values)) if values else None


@dataclasses.dataclass
class Target:
    # Contenders; the fastest of them counts.
    against: tuple
    at_least: float
    aim: float


@dataclasses.dataclass
class Race:
    """How fast a step is, as a ratio to peers in the same round: above 1 ours is the faster."""
    name: str
    title: str
    corpus: str
    step: str
    unit: str
    targets: list
    # Whose step it is.
    contender: str = "ours"

    @property
    def corpora(self):
        return [self.corpus]

    def rates(self, rounds, contender):
        """By round; none at all of a contender that failed, or restored wrongly, in any of them."""
        own = [one for one in rounds if one.corpus == self.corpus and one.contender == contender]
        if any(one.failure for one in own):
            return {}
        return {one.number: one.steps[self.step].rate for one in own if self.step in one.steps}

    def lines(self, rounds):
        ours = self.rates(rounds, self.contender)
        for target in self.targets:
            peers = [self.rates(rounds, peer) for peer in target.against]
            # All of them took part, or there is no fastest.
            numbers = set(ours).intersection(*peers)
            fastest = {number: max(peer[number] for peer in peers) for number in numbers}
            yield Line(self, Spread.of(list(ours.values())), " or ".join(target.against),
                       Spread.of(list(fastest.values())),
                       Spread.of([ours[number] / fastest[number] for number in numbers]),
                       target.at_least, target.aim)


@dataclasses.dataclass
class Effort(Race):
    """Processor time of a step beside that of a peer, in the same round: below 1 ours takes less. Only the roles in `roles` count."""
    roles: tuple = ("owner", "command")
    is_effort: bool = True

    def rates(self, rounds, contender):
        own = [one for one in rounds if one.corpus == self.corpus and one.contender == contender]
        if any(one.failure for one in own):
            return {}
        return {one.number: cpu(one.steps[self.step], self.roles)
                for one in own if self.step in one.steps}


@dataclasses.dataclass
class Bound:
    """A number of ours that must not be above a limit."""
    name: str
    title: str
    corpora: list
    unit: str
    # From one round of ours to a number, or None.
    measure: object
    at_most: float
    aim: float | None = None
    # How rounds of several corpora are put together: the worst counts for memory.
    worst: bool = False
    contender: str = "ours"

    def lines(self, rounds):
        values = {}
        for one in rounds:
            value = self.measure(one) if one.contender == self.contender and not one.failure else None
            if value is not None and one.corpus in self.corpora:
                values.setdefault(one.number, []).append(value)
        joined = [max(found) if self.worst else statistics.mean(found) for found in values.values()]
        yield Line(self, Spread.of(joined), None, None, None, self.at_most, self.aim)


@dataclasses.dataclass
class Survival:
    """How fast a restore is when half of the holders are gone, beside one with all of them, in the same round."""
    name: str
    title: str
    corpus: str
    at_least: float
    aim: float
    unit: str = "MB/s"

    @property
    def corpora(self):
        return [self.corpus]

    def lines(self, rounds):
        own = [one.steps for one in rounds
               if one.corpus == self.corpus and one.contender == "pieces" and not one.failure]
        rates = {name: [steps[name].rate for steps in own] for name in ("restore", "restore_rest")}
        yield Line(self, Spread.of(rates["restore_rest"]), "all there", Spread.of(rates["restore"]),
                   Spread.of([rest / whole for rest, whole in zip(rates["restore_rest"], rates["restore"])]),
                   self.at_least, self.aim)


@dataclasses.dataclass
class Growth(Bound):
    """Memory with the whole file, compared with an eighth of it: in the same round."""

    def lines(self, rounds):
        peaks = {(one.corpus, one.number): self.measure(one) for one in rounds
                 if one.contender == "ours" and not one.failure and one.corpus in self.corpora}
        ratios = [peaks["sparse", number] / peaks["small-sparse", number]
                  for corpus, number in peaks if corpus == "sparse" and ("small-sparse", number) in peaks]
        yield Line(self, Spread.of(ratios), None, None, None, self.at_most, self.aim)


@dataclasses.dataclass
class Line:
    row: object
    ours: Spread | None
    against: str | None
    theirs: Spread | None
    ratio: Spread | None
    at_least: float
    aim: float | None

    @property
    def is_effort(self):
        """Less is better."""
        return not self.against or getattr(self.row, "is_effort", False)

    @property
    def verdict(self):
        value, higher = (self.ratio, not self.is_effort) if self.against else (self.ours, False)
        if value is None:
            return "not measured"
        reaches = (lambda limit: value.median >= limit) if higher else (lambda limit: value.median <= limit)
        if self.aim is not None and reaches(self.aim):
            return "aim reached"
        return "reached" if reaches(self.at_least) else "NOT REACHED"


def cpu(step, roles):
    """Seconds of processor time of these roles: `holder` is all holders."""
    return sum(seconds for name, seconds in step.cpus.items() if name.split("-")[0] in roles)


def cpu_per_gigabyte(*roles):
    def measure(one):
        step = one.steps.get("backup")
        return step and cpu(step, roles) / (step.disk / 1e9)
    return measure


def wire_per_replica(one):
    step = one.steps.get("audit")
    return step and step.wire / step.facts["challenged"]


def stored_per_byte(one):
    step = one.steps.get("backup")
    return step and step.disk / step.work


def peak(*names):
    def measure(one):
        peaks = [bytes for step in one.steps.values() for name, bytes in step.peaks.items() if name.startswith(names)]
        return max(peaks) / MIB if peaks else None
    return measure


def node_and_command(one):
    """The sum of both peaks, in the step where it is highest."""
    return max(step.peaks["owner"] + step.peaks["command"] for step in one.steps.values()) / MIB


def idle(one):
    found = [bytes for name, bytes in one.idle.items() if name.startswith(("holder", "owner"))]
    return max(found) / MIB if found else None


LOADS = ["A", "B", "C", "D", "sparse"]
FASTER = Target(("restic", "borg"), 1.0, 2.0)
ROWS = [
    Race("backup-A", "first backup of A, three durable copies", "A", "backup", "MB/s",
         [Target(("restic",), 0.8, 1.0), Target(("restic-rest",), 2.3, 3.0), Target(("tahoe",), 4, 8)]),
    Race("backup-B", "first backup of B", "B", "backup", "files/s",
         [Target(("restic",), 1.0, 1.5), Target(("tahoe",), 50, 100)]),
    Race("backup-C", "first backup of C", "C", "backup", "files/s", [Target(("restic",), 0.9, 1.0)]),
    Race("backup-D", "first backup of D", "D", "backup", "MB/s", [Target(("restic",), 0.8, 1.0)]),
    *[Effort(f"effort-{corpus}", f"processor time of the owner, first backup of {corpus}", corpus, "backup", "s",
             [Target(("restic",), 0.6, 0.4)]) for corpus in "AC"],
    Effort("effort-D", "processor time of the owner, first backup of D", "D", "backup", "s",
           [Target(("restic",), 0.45, 0.35)]),
    Race("restore-D", "restore of D", "D", "restore", "MB/s", [Target(("restic",), 1.05, 1.2)]),
    Effort("disk-backup-D", "processor time of a backup of D to an own disk", "D", "backup", "s",
           [Target(("restic",), 0.4, 0.35)], contender="disk"),
    Effort("disk-restore-D", "processor time of a restore of D from an own disk", "D", "restore", "s",
           [Target(("restic",), 0.8, 0.7)], contender="disk"),
    Effort("effort-pieces", "processor time of all nodes, first backup of D, 4 of 8", "D", "backup", "s",
           [Target(("ours",), 1.4, 1.2)], contender="pieces", roles=("owner", "command", "holder", "broker", "hub")),
    Bound("memory-pieces", "memory of the owner in that backup", ["D"], "MiB", peak("owner"), 320, contender="pieces"),
    Bound("broker-D", "processor time of the broker, first backup of D, per GB stored", ["D"], "s",
          cpu_per_gigabyte("broker", "hub"), 1.4, 1.0),
    Bound("holders-D", "processor time of the holders, first backup of D, per GB stored", ["D"], "s",
          cpu_per_gigabyte("holder"), 3.2, 2.0),
    Race("again-B", "unchanged second backup of B", "B", "again", "files/s", [FASTER]),
    Race("again-C", "unchanged second backup of C", "C", "again", "files/s", [FASTER]),
    Race("restore-A", "restore of A", "A", "restore", "MB/s", [Target(("restic",), 0.9, 1.5)]),
    Race("restore-B", "restore of B", "B", "restore", "files/s", [Target(("restic",), 1.0, 1.5)]),
    Race("one-D", "one file of 1 MB out of D", "D", "one", "1/s", [Target(("restic",), 1.0, 2.0)]),
    Race("audit-A", "full audit of A on all holders", "A", "audit", "MB/s",
         [Target(("restic-rest",), 3, 5), Target(("tahoe",), 2, 5)]),
    Bound("wire-A", "bytes on the wire per audited replica", ["A"], "B", wire_per_replica, 400, 150),
    Bound("stored-A", "stored bytes per logical byte, quorum 3", ["A"], "", stored_per_byte, 3.10, 3.05),
    *[Bound(f"stored-pieces-{corpus}", f"stored bytes per logical byte of {corpus}, any 4 of 8 pieces", [corpus], "",
            stored_per_byte, 2.10, 2.05, contender="pieces") for corpus in "AD"],
    Bound("repair", "bytes to and from the owner for each byte of lost pieces, 4 of 8", ["A"], "",
          lambda one: one.steps["repair"].facts["traffic"], 6, 5, contender="pieces"),
    Survival("pieces-A", "restore of A with 4 of 8 holders gone", "A", 0.7, 0.9),
    Bound("idle", "memory of an idle daemon", LOADS, "MiB", idle, 40, worst=True),
    Bound("memory-holder", "memory of a holder under full load", LOADS, "MiB", peak("holder"), 160, worst=True),
    Bound("memory-owner", "memory of the owner under full load", LOADS, "MiB", peak("owner"), 160, worst=True),
    Bound("memory-A", "memory of the owner with A, node and command together", ["A"], "MiB", node_and_command, 160, 128),
    Growth("sparse", "memory of the owner: huge file / an eighth of it", ["small-sparse", "sparse"], "",
           peak("owner"), 1.2),
]

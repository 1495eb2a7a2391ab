"""The tables that people read."""

import statistics

MIB = 1 << 20

# Title, value, limit if there is one, and whether the limit is a minimum; perhaps also an aim beyond the limit.
Result = tuple[str, float, float | None, bool] | tuple[str, float, float, bool, float]


def layout(head, lines):
    """Columns as wide as needed, the first to the left, the others to the right."""
    widths = [max(len(line[column]) for line in [head, *lines]) for column in range(len(head))]

    def row(line):
        return "  ".join(cell.ljust(width) if column == 0 else cell.rjust(width)
                         for column, (cell, width) in enumerate(zip(line, widths))).rstrip()
    return "\n".join([row(head), row(["-" * width for width in widths]), *map(row, lines)])


def number(value):
    if value is None:
        return ""
    return f"{value:,.0f}" if abs(value) >= 1000 else f"{value:.3g}"


def spread(value):
    return "" if value is None else f"{number(value.median)} ({number(value.least)}–{number(value.most)})"


def scaled(value, row):
    """Rates of bytes are shown in MB."""
    if value is None or row.unit != "MB/s":
        return value
    return type(value)(value.median / 1e6, value.least / 1e6, value.most / 1e6)


def targets(lines):
    head = ["work", "unit", "ours", "against", "theirs", "ratio", "at least", "aim", ""]
    shown = []
    for line in lines:
        sign = "≤ " if line.is_effort else ""
        shown.append([
            line.row.title, line.row.unit, spread(scaled(line.ours, line.row)), line.against or "",
            spread(scaled(line.theirs, line.row)), spread(line.ratio), sign + number(line.at_least),
            sign + number(line.aim) if line.aim is not None else "", line.verdict])
    return layout(head, shown)


def builds(rounds):
    """Each step of ours beside another build's in the same round: below 1 ours takes less."""
    head = ["corpus, step", "rounds", "seconds, ours / other", "CPU seconds, ours / other"]
    pairs = {}
    for one in rounds:
        for name, step in one.steps.items() if not one.failure else []:
            pairs.setdefault((one.corpus, name), {}).setdefault(one.number, {})[one.contender] = step
    lines = []
    for (corpus, name), numbers in pairs.items():
        both = [(pair["ours"], pair["other"]) for pair in numbers.values() if len(pair) == 2]
        if both:
            lines.append([f"{corpus} {name}", str(len(both)), ratio([(ours.seconds, other.seconds) for ours, other in both]),
                          ratio([(ours.cpu, other.cpu) for ours, other in both])])
    return layout(head, lines)


def ratio(pairs):
    values = [ours / other for ours, other in pairs]
    return f"{statistics.median(values):.3f} ({min(values):.3f}–{max(values):.3f})"


def roles(values, merge=max):
    """One value for each role: the highest peak of all holders, or the sum of their times."""
    found = {}
    for name, value in values.items():
        role = name.split("-")[0]
        found[role] = merge((found[role], value)) if role in found else value
    return found


def costs(rounds):
    """What each step took: medians over the rounds that went well."""
    head = ["corpus, step", "contender", "s", "CPU s", "on the wire MB", "on disk MB", "peak memory MiB"]
    groups = {}
    for one in rounds:
        for name, step in one.steps.items() if not one.failure else []:
            groups.setdefault((one.corpus, name, one.contender), []).append(step)
    lines = []
    for (corpus, name, contender), steps in groups.items():
        def median(value, steps=steps):
            return statistics.median(value(step) for step in steps)
        peaks = {role: median(lambda step, role=role: roles(step.peaks)[role]) for role in roles(steps[0].peaks)}
        times = {role: median(lambda step, role=role: roles(step.cpus, sum)[role]) for role in roles(steps[0].cpus)}
        lines.append([
            f"{corpus} {name}", contender, f"{median(lambda step: step.seconds):.2f}",
            f"{median(lambda step: step.cpu):.2f}" + ("" if len(times) < 2 else ": " + ", ".join(
                f"{role} {value:.2f}" for role, value in times.items())),
            "" if steps[0].wire is None else f"{median(lambda step: step.wire) / 1e6:.2f}",
            f"{median(lambda step: step.disk) / 1e6:.1f}",
            ", ".join(f"{role} {value / MIB:.0f}" for role, value in peaks.items())])
    return layout(head, lines)


def databases(lines):
    head = ["databases", "unit", "ours", "beside", "at most", ""]
    return layout(head, [
        [line["work"], line["unit"], number(line["ours"]),
         ", ".join(f"{name} {number(value)}" for name, value in line["beside"].items()),
         *(["", ""] if line["at_most"] is None else
           [number(line["at_most"]), "reached" if line["ours"] <= line["at_most"] else "NOT REACHED"])] for line in lines])


def growth(measured, lines):
    """Time per item for each number of chunks."""
    counts = [one["chunks"] for one in measured]
    head = ["per item, µs", *(f"{count:,} chunks" for count in counts), "growth", "at most", ""]
    return layout(head, [
        [line["work"], *(f"{value:.1f}" for value in line["microseconds"]), f"{line['growth']:.2f}",
         *(["", ""] if line["at_most"] is None else
           [number(line["at_most"]), "reached" if line["reached"] else "NOT REACHED"])] for line in lines])


def limits(measured):
    width = max([62, *(len(result[0]) for result in measured)])
    for title, value, limit, is_least, *aim in measured:
        line = f"  {title:{width}} {value:12,.2f}"
        if limit is None:
            yield line
            continue
        reached = [value >= bound if is_least else value <= bound for bound in (limit, *aim)]
        verdict = "missed" if not reached[0] else "aim reached" if aim and reached[1] else "reached"
        yield f"{line}   {'at least' if is_least else 'at most'} {limit:,}{f', aim {aim[0]:,}' if aim else ''}: {verdict}"

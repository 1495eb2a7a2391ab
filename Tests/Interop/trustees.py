"""The key to a vault, put together from what its trustees give: section 19."""

import struct

from sodium import ORDER, Refused, b2, derive, plus, read_scalar, reduce64, scalar_bytes, times, unseal


def _field(data):
    return struct.pack(">I", len(data)) + data


def _minus(left, scalar, point):
    return plus(left, times(-scalar % ORDER, point))


def part_point(commitments, place):
    """The public side of a part: the polynomial at its place, over the commitments."""
    total = None
    for commitment in reversed(commitments):
        total = commitment if total is None else plus(times(place, total), commitment)
    return total


def accepts(base, commitments, place, given, transcript):
    """Whether this is what the part at that place gives: D = x·U as X = x·G."""
    image, challenge, response = given[:32], read_scalar(given[32:64]), read_scalar(given[64:])
    public = part_point(commitments, place)
    points = [times(1), base, public, image,
              _minus(times(response), challenge, public), _minus(times(response, base), challenge, image)]
    return reduce64(b2(64, _field(b"quloud/v1/dleq") + b"".join(points) + _field(transcript))) == challenge


def open_box(base, sealed, commitments, given, label):
    """`given`: points by their places, as many as are needed."""
    if len(given) < len(commitments):
        raise Refused("too few parts")
    shared = None
    for place, image in given.items():
        weight = 1
        for other in given:
            if other != place:
                weight = weight * other * pow(other - place, -1, ORDER) % ORDER
        part = times(weight, image)
        shared = part if shared is None else plus(shared, part)
    key = b2(32, b"".join(map(_field, [shared, base, commitments[0], label])), personal=b"quloud/v1/box")
    return unseal(key, bytes(24), sealed, label)


def check(vectors):
    halves = [vectors["commitments"][:32], vectors["commitments"][32:]]
    parts = [vectors["parts"][start:start + 32] for start in range(0, 96, 32)]
    factors = [reduce64(derive(vectors["seed"], "coefficient", bytes([power]), 64)) for power in range(2)]
    vectors.true("other commitments", [times(factor) for factor in factors] == halves)
    vectors.true("other parts", parts == [
        scalar_bytes((factors[0] + factors[1] * place) % ORDER) for place in (1, 2, 3)])
    given = {place: vectors[f"contribution_{place}"] for place in (1, 3)}
    for place, one in given.items():
        vectors.true("a proof that does not hold", accepts(
            vectors["base"], halves, place, one, vectors["transcript"]))
        vectors.true("a proof for another request", not accepts(vectors["base"], halves, place, one, b"another"))
    images = {place: one[:32] for place, one in given.items()}
    vectors.true("another secret", vectors["secret"] == open_box(
        vectors["base"], vectors["sealed"], halves, images, vectors["label"]))

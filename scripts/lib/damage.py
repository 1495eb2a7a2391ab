"""Damages what two holders keep, and says how.

Usage: damage.py BLOBS-OF-ONE BLOBS-OF-OTHER COUNT

Wipes up to COUNT blobs of the first holder, and flips one bit in one blob of the second, which is of another chunk.
Prints how many were wiped, and the pack with the flipped bit.
"""

import dataclasses
import sys
from pathlib import Path

BLOCK, HEADER = 4096, 300


@dataclasses.dataclass(frozen=True)
class Blob:
    pack: Path
    offset: int
    chunk: bytes

    def wipe(self) -> None:
        with self.pack.open("r+b") as file:
            file.seek(self.offset)
            file.write(bytes(HEADER))

    def flip(self) -> None:
        with self.pack.open("r+b") as file:
            file.seek(self.offset + HEADER)
            byte = file.read(1)[0]
            file.seek(self.offset + HEADER)
            file.write(bytes([byte ^ 0b0001_0000]))


def blobs(folder: str | Path) -> list[Blob]:
    """Each begins at a whole block with its magic, a version and its chunk's id."""
    found = []
    for pack in sorted(Path(folder).glob("??/*")):
        with pack.open("rb", buffering=0) as file:
            for offset in range(0, pack.stat().st_size, BLOCK):
                file.seek(offset)
                start = file.read(40)
                if start.startswith(b"QLBL"):
                    found.append(Blob(pack, offset, start[8:]))
    return found


def choose(candidates: list[Blob], others: list[Blob], count: int) -> tuple[list[Blob], Blob]:
    """What to wipe of the first, and what to falsify of the second holder."""
    wanted = max(1, min(count, len(candidates) // 4))
    step = max(1, len(candidates) // wanted)
    # A small backup may need another choice.
    for wiped in [candidates[::step][:wanted]] + [[blob] for blob in candidates]:
        chunks = {blob.chunk for blob in wiped}
        victim = next((blob for blob in others if blob.chunk not in chunks), None)
        if wiped and victim:
            return wiped, victim
    sys.exit("damage: the holders keep too little for this story, back up something larger")


def main(one: str, other: str, count: int) -> None:
    wiped, victim = choose(blobs(one), blobs(other), count)
    for blob in wiped:
        blob.wipe()
    victim.flip()
    print(len(wiped), victim.pack)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], int(sys.argv[3]))

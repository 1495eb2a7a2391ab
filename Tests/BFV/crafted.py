"""Usage: crafted.py >FILE

A ciphertext of the set `pin` whose decryption is the secret key, whichever that is. It needs neither a key nor SEAL.

Decryption rounds (c0 + c1 * s) * t / q. With c0 = 0 and c1 = q / t, that is s.
"""

import hashlib
import math
import struct
import sys

DEGREE = 4096
PLAIN_MODULUS = 65537
# SEAL's default modulus, without the prime that only keys use.
PRIMES = (0xFFFFEE001, 0xFFFFC4001)
BFV = 1
HEADER_SIZE = 16


def wrap(body: bytes, compression: int = 0) -> bytes:
    """The body behind the header of SEAL 4.3, the only version that it loads."""
    return struct.pack("<HBBBBHQ", 0xA15E, HEADER_SIZE, 4, 3, compression, 0, HEADER_SIZE + len(body)) + body


def ciphertext(constants: list[int], *, ntt: bool = False, primes: tuple[int, ...] = PRIMES) -> bytes:
    """One part for each constant polynomial."""
    parameters = struct.pack(f"<{len(primes) + 3}Q", BFV, DEGREE, *primes, PLAIN_MODULUS)
    parameters_id = hashlib.blake2b(parameters, digest_size=32).digest()
    shape = struct.pack("<?QQQdQ", ntt, len(constants), DEGREE, len(primes), 1.0, 1)
    data = b"".join(struct.pack("<Q", c % prime).ljust(8 * DEGREE, b"\0") for c in constants for prime in primes)
    return wrap(parameters_id + shape + wrap(struct.pack("<Q", len(data) // 8) + data))


def key_revealing_ciphertext() -> bytes:
    return ciphertext([0, math.prod(PRIMES) // PLAIN_MODULUS])


if __name__ == "__main__":
    sys.stdout.buffer.write(key_revealing_ciphertext())

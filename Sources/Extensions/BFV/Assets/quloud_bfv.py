"""Quloud's BFV engine: Microsoft SEAL, through TenSEAL's binding, behind frames on standard input and output.

A frame is a count of fields, then each field's length and bytes; counts and lengths are u32be. Each request gets one
answer: `ok` and the results, or `error` and a message. A frame that cannot be read gets `error` and ends the program.

    request    arguments                                          results
    selftest                                                      digest, version
    keys       set                                                secret key, public key, relinearisation keys
    encrypt    set, key, slots...                                 ciphertext...
    decrypt    set, secret key, ciphertext...                     noise budget and slots...
    challenge  public key, ciphertext, a, slots b, seed           a * ciphertext + Enc(b)
    evaluate   relinearisation keys, k queries, k categories,     sum(query * category) * amounts
               amounts
    csv        text, delimiter, row limit                         problem, frame of cells...

A set is `pin` or `table`. Numbers and slots are u64be. This is one file because the quloud binary embeds it.
"""

import csv
import functools
import importlib
import io
import itertools
import os
import resource
import struct
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from types import ModuleType
from typing import Any, BinaryIO, NamedTuple

MIB = 1 << 20
MAX_REQUEST = 96 * MIB
# Standard output may be a file, whose size the caller limits to this.
MAX_ANSWER = 64 * MIB
MAX_FIELDS = 64
# The largest honest object is a set of relinearisation keys, of 1.1 MB.
MAX_OBJECT = 2 * MIB
# Below the service's MemoryMax, so that a failed allocation is answered instead of killed.
MAX_MEMORY = 768 * MIB
MAX_CATEGORIES = 16
MAX_DECRYPTIONS = 16
SEED_SIZE = 64

U32 = struct.Struct(">I")
# Magic number, header size, version, compression and reserved bytes; then the size of the whole object.
SEAL_HEADER = struct.Struct("<8xQ")

# The binding has no type stubs.
SEALObject = Any


class Refused(Exception):
    """Its text goes to the caller, so it never quotes the request."""


class ParameterSet(NamedTuple):
    degree: int
    plain_modulus: int


PIN = ParameterSet(4096, 65537)
# PlainModulus.Batching(8192, 33), written out because stored tables depend on it.
TABLE = ParameterSet(8192, 8589852673)
SETS = {b"pin": PIN, b"table": TABLE}


def require(condition: bool, message: str) -> None:
    if not condition:
        raise Refused(message)


# Frames


def frame(fields: Sequence[bytes]) -> bytes:
    result = bytearray(U32.pack(len(fields)))
    for field in fields:
        result += U32.pack(len(field))
        result += field
    return bytes(result)


def read_exactly(source: BinaryIO, size: int) -> bytes:
    data = source.read(size)
    require(len(data) == size, "the frame is cut short")
    return data


def read_frame(source: BinaryIO) -> list[bytes] | None:
    """None at the end of the input."""
    first = source.read(1)
    if not first:
        return None
    (count,) = U32.unpack(first + read_exactly(source, U32.size - 1))
    require(count <= MAX_FIELDS, "the frame has too many fields")
    fields, room = [], MAX_REQUEST - U32.size * (count + 1)
    for _ in range(count):
        (size,) = U32.unpack(read_exactly(source, U32.size))
        room -= size
        require(room >= 0, "the frame is too large")
        fields.append(read_exactly(source, size))
    return fields


def pack_numbers(values: Sequence[int]) -> bytes:
    return struct.pack(f">{len(values)}Q", *values)


def unpack_numbers(field: bytes) -> list[int]:
    return list(struct.unpack(f">{len(field) // 8}Q", field))


def number(field: bytes, name: str) -> int:
    require(len(field) == 8, f"{name} must be 8 bytes")
    return int.from_bytes(field, "big")


def expect_arguments(arguments: Sequence[bytes], least: int, most: int) -> None:
    require(least <= len(arguments) <= most, "wrong number of fields")


def parameter_set(name: bytes) -> ParameterSet:
    require(name in SETS, "unknown parameter set")
    return SETS[name]


# SEAL


@functools.cache
def seal() -> ModuleType:
    """The extension module behind tenseal.sealapi. The package around it would import numpy."""
    try:
        return importlib.import_module("_sealapi_cpp")
    except ImportError:
        raise Refused("TenSEAL cannot be loaded") from None


@contextmanager
def memory_file() -> Iterator[tuple[BinaryIO, str]]:
    """The binding loads and saves by path only, and keys must not reach a disk."""
    with open(os.memfd_create("seal"), "r+b") as file:
        yield file, f"/proc/self/fd/{file.fileno()}"


def save(value: SEALObject) -> bytes:
    with memory_file() as (file, path):
        value.save(path)
        return file.read()


class Scheme:
    """A SEAL context and its tools. With a seed, every encryption and key repeats the same random stream."""

    def __init__(self, parameters: ParameterSet, seed: bytes | None = None) -> None:
        api = seal()
        security = api.SEC_LEVEL_TYPE.TC128
        settings = api.EncryptionParameters(api.SCHEME_TYPE.BFV)
        settings.set_poly_modulus_degree(parameters.degree)
        settings.set_coeff_modulus(api.CoeffModulus.BFVDefault(parameters.degree, security))
        settings.set_plain_modulus(api.Modulus(parameters.plain_modulus))
        if seed is not None:
            settings.set_random_generator(api.Blake2xbPRNGFactory(unpack_numbers(seed)))
        self.parameters = parameters
        self.context = api.SEALContext(settings, True, security)
        self.encoder = api.BatchEncoder(self.context)
        self.evaluator = api.Evaluator(self.context)

    def load(self, value: SEALObject, data: bytes, name: str) -> SEALObject:
        """SEAL checks the parameters and the range of every coefficient, but would ignore trailing bytes."""
        require(
            SEAL_HEADER.size <= len(data) <= MAX_OBJECT and SEAL_HEADER.unpack_from(data) == (len(data),),
            f"wrong size of {name}",
        )
        with memory_file() as (file, path):
            file.write(data)
            file.flush()
            try:
                value.load(self.context, path)
            except (ValueError, RuntimeError, IndexError, OverflowError, MemoryError):
                raise Refused(f"invalid {name}") from None
        return value

    def secret_key(self, data: bytes) -> SEALObject:
        return self.load(seal().SecretKey(), data, "secret key")

    def public_key(self, data: bytes) -> SEALObject:
        key = self.load(seal().PublicKey(), data, "public key")
        require(not key.data().is_transparent(), "the public key is transparent")
        return key

    def relin_keys(self, data: bytes) -> SEALObject:
        keys = self.load(seal().RelinKeys(), data, "relinearisation keys")
        # SEAL takes a set with empty places for valid.
        require(keys.size() == 1 and keys.has_key(2), "invalid relinearisation keys")
        return keys

    def ciphertext(self, data: bytes) -> SEALObject:
        value = self.load(seal().Ciphertext(), data, "ciphertext")
        require(value.size() == 2, "the ciphertext does not have two parts")
        require(not value.is_ntt_form(), "the ciphertext is in NTT form")
        require(not value.is_transparent(), "the ciphertext is transparent")
        return value

    def operand(self, data: bytes) -> SEALObject:
        value = self.ciphertext(data)
        require(value.parms_id() == self.context.first_parms_id(), "the ciphertext is not at the first level")
        return value

    def plaintext(self, field: bytes) -> SEALObject:
        degree, modulus = self.parameters
        require(len(field) % 8 == 0 and len(field) <= 8 * degree, "wrong size of slots")
        slots = unpack_numbers(field)
        require(max(slots, default=0) < modulus, "a slot is not below the plain modulus")
        value = seal().Plaintext()
        self.encoder.encode(slots + [0] * (degree - len(slots)), value)
        return value

    def make_keys(self) -> list[bytes]:
        generator = seal().KeyGenerator(self.context)
        public = seal().PublicKey()
        generator.create_public_key(public)
        relin = save(generator.create_relin_keys()) if self.parameters == TABLE else b""
        return [save(generator.secret_key()), save(public), relin]

    def encrypt_publicly(self, key: SEALObject, slots: bytes) -> SEALObject:
        value = seal().Ciphertext()
        seal().Encryptor(self.context, key).encrypt(self.plaintext(slots), value)
        return value

    def encrypt(self, key: bytes, fields: Sequence[bytes]) -> list[bytes]:
        if self.parameters == PIN:
            public = self.public_key(key)
            return [save(self.encrypt_publicly(public, slots)) for slots in fields]
        # Half of a symmetric ciphertext is saved as a seed.
        encryptor = seal().Encryptor(self.context, self.secret_key(key))
        return [save(encryptor.encrypt_symmetric(self.plaintext(slots))) for slots in fields]


@functools.cache
def scheme(parameters: ParameterSet) -> Scheme:
    """With the system's randomness."""
    return Scheme(parameters)


# Requests


def keys(arguments: Sequence[bytes]) -> list[bytes]:
    expect_arguments(arguments, 1, 1)
    return scheme(parameter_set(arguments[0])).make_keys()


def encrypt(arguments: Sequence[bytes]) -> list[bytes]:
    expect_arguments(arguments, 3, 2 + MAX_CATEGORIES + 1)
    return scheme(parameter_set(arguments[0])).encrypt(arguments[1], arguments[2:])


def decrypt(arguments: Sequence[bytes]) -> list[bytes]:
    """The result of a crafted ciphertext is the secret key: it must not reach whoever made the ciphertext."""
    expect_arguments(arguments, 3, 2 + MAX_DECRYPTIONS)
    bfv = scheme(parameter_set(arguments[0]))
    decryptor = seal().Decryptor(bfv.context, bfv.secret_key(arguments[1]))
    results = []
    for field in arguments[2:]:
        value, plain = bfv.ciphertext(field), seal().Plaintext()
        decryptor.decrypt(value, plain)
        results.append(pack_numbers([decryptor.invariant_noise_budget(value), *bfv.encoder.decode_uint64(plain)]))
    return results


def challenge(arguments: Sequence[bytes]) -> list[bytes]:
    expect_arguments(arguments, 5, 5)
    key, ciphertext, a, b, seed = arguments
    factor = number(a, "a")
    require(0 < factor < PIN.plain_modulus, "a is out of range")
    require(len(seed) == SEED_SIZE, f"the seed must be {SEED_SIZE} bytes")
    bfv = Scheme(PIN, seed)
    result = bfv.operand(ciphertext)
    # A constant polynomial, which SEAL reads in hexadecimal, multiplies every slot.
    bfv.evaluator.multiply_plain_inplace(result, seal().Plaintext(f"{factor:X}"))
    bfv.evaluator.add_inplace(result, bfv.encrypt_publicly(bfv.public_key(key), b))
    return [save(result)]


def evaluate(arguments: Sequence[bytes]) -> list[bytes]:
    expect_arguments(arguments, 4, 2 + 2 * MAX_CATEGORIES)
    require(len(arguments) % 2 == 0, "wrong number of fields")
    bfv = scheme(TABLE)
    evaluator, relin = bfv.evaluator, bfv.relin_keys(arguments[0])
    *operands, amounts = map(bfv.operand, arguments[1:])
    queries, categories = operands[: len(operands) // 2], operands[len(operands) // 2 :]
    for query, category in zip(queries, categories, strict=True):
        evaluator.multiply_inplace(query, category)
    result = seal().Ciphertext()
    evaluator.add_many(queries, result)
    evaluator.relinearize_inplace(result, relin)
    evaluator.multiply_inplace(result, amounts)
    evaluator.relinearize_inplace(result, relin)
    # Two primes keep the noise budget; the last one alone would leave next to none.
    while result.coeff_modulus_size() > 2:
        evaluator.mod_switch_to_next_inplace(result)
    return [save(result)]


def selftest(arguments: Sequence[bytes]) -> list[bytes]:
    """Its keys come from a fixed seed, so that the results repeat. They protect nothing and never leave it."""
    # Only this request needs them, and they are slow to import.
    import hashlib
    from importlib import metadata

    def check(name: bytes, secret: bytes, result: bytes, expected: list[int]) -> None:
        budget, *slots = unpack_numbers(decrypt([name, secret, result])[0])
        require(budget >= 20 and slots == expected, "the self-test computed a wrong result")

    def spread(parameters: ParameterSet, step: int) -> list[int]:
        return [(index + 1) * step % parameters.plain_modulus for index in range(parameters.degree)]

    expect_arguments(arguments, 0, 0)
    seed = bytes(range(SEED_SIZE))

    bfv = Scheme(PIN, seed)
    secret, public, _ = bfv.make_keys()
    pin, a, b = spread(PIN, 40503), 54321, spread(PIN, 25717)
    (encrypted,) = bfv.encrypt(public, [pack_numbers(pin)])
    (challenged,) = challenge([public, encrypted, pack_numbers([a]), pack_numbers(b), seed[::-1]])
    check(b"pin", secret, challenged, [(a * x + y) % PIN.plain_modulus for x, y in zip(pin, b, strict=True)])

    bfv = Scheme(TABLE, seed)
    secret, _, relin = bfv.make_keys()
    odd, amounts = [row % 2 for row in range(TABLE.degree)], spread(TABLE, 2654435761)
    columns = [[1] * TABLE.degree, [0], odd, [1 - bit for bit in odd], amounts]
    (evaluated,) = evaluate([relin, *bfv.encrypt(secret, [pack_numbers(column) for column in columns])])
    check(b"table", secret, evaluated, [bit * amount for bit, amount in zip(odd, amounts, strict=True)])

    digest = hashlib.sha256(frame([challenged, evaluated])).digest()
    return [digest, f"TenSEAL {metadata.version('tenseal')}".encode()]


def read_csv(arguments: Sequence[bytes]) -> list[bytes]:
    """Stops without a problem at the row limit. A byte order mark is dropped."""
    expect_arguments(arguments, 3, 3)
    text, delimiter, limit = arguments
    require(len(delimiter) == 1 and delimiter.isascii() and delimiter not in b'\0\r\n "', "invalid delimiter")
    lines = io.TextIOWrapper(io.BytesIO(text), encoding="utf-8-sig", newline="")
    reader = csv.reader(lines, delimiter=delimiter.decode(), strict=True, skipinitialspace=True)
    records, size, problem = [], 0, ""
    try:
        for cells in itertools.islice(reader, min(number(limit, "the row limit"), sys.maxsize)):
            records.append(frame([cell.encode() for cell in cells]))
            size += U32.size + len(records[-1])
            require(size <= MAX_ANSWER, "the answer is too large")
    except csv.Error as error:
        problem = str(error)
    except UnicodeDecodeError:
        raise Refused("the text is not UTF-8") from None
    return [problem.encode(), *records]


REQUESTS: dict[bytes, Callable[[Sequence[bytes]], list[bytes]]] = {
    b"selftest": selftest,
    b"keys": keys,
    b"encrypt": encrypt,
    b"decrypt": decrypt,
    b"challenge": challenge,
    b"evaluate": evaluate,
    b"csv": read_csv,
}


def failure(error: Exception) -> bytes:
    """The binding's own messages may quote their arguments, so only a Refused is passed on."""
    if isinstance(error, Refused):
        message = str(error)
    elif isinstance(error, MemoryError):
        message = "out of memory"
    elif "transparent" in str(error):
        message = "the result is transparent"
    else:
        message = f"the computation failed ({type(error).__name__})"
    return frame([b"error", message.encode()])


def answer(request: Sequence[bytes]) -> bytes:
    try:
        require(bool(request) and request[0] in REQUESTS, "unknown request")
        result = frame([b"ok", *REQUESTS[request[0]](request[1:])])
        require(len(result) <= MAX_ANSWER, "the answer is too large")
    except Exception as error:  # noqa: BLE001 - a traceback could show keys
        return failure(error)
    return result


def serve(source: BinaryIO, sink: BinaryIO) -> None:
    try:
        while (request := read_frame(source)) is not None:
            sink.write(answer(request))
            sink.flush()
    except (Refused, MemoryError) as error:
        # There is no telling where the next frame starts.
        sink.write(failure(error))


def lower_limit(kind: int, most: int) -> None:
    limit = min(value for value in (most, *resource.getrlimit(kind)) if value != resource.RLIM_INFINITY)
    resource.setrlimit(kind, (limit, limit))


def main() -> int:
    lower_limit(resource.RLIMIT_AS, MAX_MEMORY)
    # A core dump would hold keys.
    lower_limit(resource.RLIMIT_CORE, 0)
    try:
        with open(0, "rb", closefd=False) as source, open(1, "wb", closefd=False) as sink:
            serve(source, sink)
    except OSError:
        # The caller has gone, or takes no more.
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())

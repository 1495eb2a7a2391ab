"""Usage: QULOUD_TEST_BFV=folder bfv.py [TEST...]

The BFV engine, through its standard input and output. QULOUD_BFV_SEED picks other mutations. The last line is a count.
"""

import ctypes
import functools
import os
import random
import socket
import struct
import subprocess
import sys
import unittest

import crafted
import engine
from engine import answers, ask, frame, frames, pack, unpack

PIN_MODULUS, TABLE_MODULUS, ROWS = 65537, 8589852673, 8192
LARGEST_AMOUNT = 3 << 31
SEED = bytes(range(64))
ZSTD = 2
# Offsets in a ciphertext's body: its array has a header, a count and the coefficients.
ARRAY, COUNT, COEFFICIENTS = 73, 89, 97
NO_LIMIT = pack([2**64 - 1])

# What an attacker does with the slots: in NTT form, their plaintext is saved just like a secret key.
SLOTS_TO_KEY = """
import sys, _sealapi_cpp as seal
settings = seal.EncryptionParameters(seal.SCHEME_TYPE.BFV)
settings.set_poly_modulus_degree(4096)
settings.set_coeff_modulus(seal.CoeffModulus.BFVDefault(4096, seal.SEC_LEVEL_TYPE.TC128))
settings.set_plain_modulus(seal.Modulus(65537))
context, key = seal.SEALContext(settings, True, seal.SEC_LEVEL_TYPE.TC128), seal.Plaintext()
seal.BatchEncoder(context).encode([int(slot) for slot in sys.argv[1:]], key)
seal.Evaluator(context).transform_to_ntt_inplace(key, context.key_parms_id())
key.save("/proc/self/fd/1")
"""


@functools.cache
def keys(name):
    return ask(b"keys", name)


def encrypt(name, *columns):
    secret, public, _ = keys(name)
    return ask(b"encrypt", name, public if name == b"pin" else secret, *map(pack, columns))


def decrypt(name, ciphertext):
    budget, *slots = unpack(ask(b"decrypt", name, keys(name)[0], ciphertext)[0])
    return budget, slots


def challenge(ciphertext, a=7, b=(9,), seed=SEED, key=None):
    return [b"challenge", keys(b"pin")[1] if key is None else key, ciphertext, pack([a]), pack(b), seed]


def evaluate(*ciphertexts, relin=None):
    return [b"evaluate", keys(b"table")[2] if relin is None else relin, *ciphertexts]


def body(data):
    """A SEAL object without its header and compression, which would absorb most mutations."""
    zstd = ctypes.CDLL("libzstd.so.1")
    zstd.ZSTD_decompress.restype = ctypes.c_ssize_t
    packed, buffer = data[crafted.HEADER_SIZE :], ctypes.create_string_buffer(2 << 20)
    size = zstd.ZSTD_decompress(buffer, ctypes.c_size_t(len(buffer)), packed, ctypes.c_size_t(len(packed)))
    assert size > 0, "it is not zstd"
    return buffer[:size]


def bomb(start=b""):
    """A SEAL object of 1 MiB that inflates to `start` and 32 GiB of zeros."""

    def block(kind, size, last=0):
        return (size << 3 | kind << 1 | last).to_bytes(3, "little")

    zeros = (block(1, 1 << 17) + b"\0") * (1 << 18)
    return crafted.wrap(b"\x28\xb5\x2f\xfd\x00\x58" + block(0, len(start)) + start + zeros + block(0, 0, 1), ZSTD)


class Case(unittest.TestCase):
    def assert_well_formed(self, answer):
        if answer[0] != b"ok":
            status, message = answer
            self.assertEqual(status, b"error")
            self.assertRegex(message, rb"\A[ -~]{1,80}\Z")

    def assert_refused(self, requests):
        """All in one process, which must still compute afterwards."""
        *refusals, last = answers([*requests.values(), [b"keys", b"pin"]])
        for name, answer in zip(requests, refusals, strict=True):
            self.assertEqual(answer[0], b"error", name)
            self.assert_well_formed(answer)
        self.assertEqual(last[0], b"ok")


class Encryption(Case):
    def test_slots_come_back_padded_with_zeros(self):
        for name, degree, modulus in (b"pin", 4096, PIN_MODULUS), (b"table", ROWS, TABLE_MODULUS):
            columns = [[], [0, 1, modulus - 1], [modulus - 1] * degree]
            results = ask(b"decrypt", name, keys(name)[0], *encrypt(name, *columns))
            for column, result in zip(columns, results, strict=True):
                self.assertTrue(unpack(result)[1:] == column + [0] * (degree - len(column)), name)

    def test_randomness_is_fresh_even_after_a_seeded_request(self):
        seeded = [[b"selftest"], challenge(*encrypt(b"pin", [1]))]
        fresh = [
            [b"keys", b"pin"],
            [b"keys", b"table"],
            [b"encrypt", b"pin", keys(b"pin")[1], b"", b""],
            [b"encrypt", b"table", keys(b"table")[0], b"", b""],
        ]
        results = [answer for _ in range(2) for answer in answers(seeded + fresh * 2)[len(seeded) :]]
        made = [field for answer in results for field in answer[1:] if field]
        self.assertEqual(len(set(made)), 4 * 9)

    def test_table_objects_are_compact(self):
        self.assertEqual(keys(b"pin")[2], b"")
        self.assertLess(len(keys(b"table")[2]), 1_200_000)
        self.assertLess(len(encrypt(b"table", [1])[0]), 230_000)

    def test_another_key_leaves_no_noise_budget(self):
        (result,) = ask(b"decrypt", b"pin", ask(b"keys", b"pin")[0], *encrypt(b"pin", [1]))
        self.assertEqual(unpack(result)[0], 0)

    def test_the_selftest_repeats(self):
        digest, version = ask(b"selftest")
        self.assertEqual(len(digest), 32)
        pinned = version.lower().replace(b" ", b"==") + b" "
        self.assertIn(pinned, engine.SCRIPT.with_name("requirements.txt").read_bytes())
        self.assertEqual(answers([[b"keys", b"table"], [b"selftest"]])[1], [b"ok", digest, version])


class Challenge(Case):
    def test_it_equals_the_plain_computation(self):
        chance = random.Random(1)
        pin, b = ([chance.randrange(PIN_MODULUS) for _ in range(4096)] for _ in range(2))
        (ciphertext,) = encrypt(b"pin", pin)
        for a in 1, 2, 32768, 32769, 65536:
            budget, slots = decrypt(b"pin", *ask(*challenge(ciphertext, a, b)))
            self.assertTrue(slots == [(a * x + y) % PIN_MODULUS for x, y in zip(pin, b, strict=True)], a)
            self.assertGreaterEqual(budget, 20)

    def test_it_repeats_bit_for_bit_and_depends_on_the_whole_seed(self):
        (ciphertext,) = encrypt(b"pin", [1234])
        others = [challenge(ciphertext, seed=SEED[:i] + b"\xff" + SEED[i + 1 :]) for i in range(len(SEED))]
        results = [result for _, result in answers([challenge(ciphertext), *others, challenge(ciphertext)])]
        self.assertEqual(len(set(results)), 1 + len(others))
        self.assertTrue([results[0]] == [results[-1]] == ask(*challenge(ciphertext)))

    def test_one_crafted_ciphertext_reveals_the_secret_key(self):
        budget, slots = decrypt(b"pin", crafted.key_revealing_ciphertext())
        command = [engine.python(), "-I", "-c", SLOTS_TO_KEY, *map(str, slots)]
        self.assertTrue(subprocess.check_output(command) == keys(b"pin")[0])
        # So the noise budget is no defence.
        self.assertGreaterEqual(budget, 20)


class Tables(Case):
    def check(self, query, kinds, amounts):
        categories = [[int(kind == index) for kind in kinds] for index in range(len(query))]
        queries = encrypt(b"table", *([bit] * ROWS for bit in query))
        request = evaluate(*queries, *encrypt(b"table", *categories, amounts))
        (result,) = ask(*request)
        budget, slots = decrypt(b"table", result)
        expected = [query[kind] * amount for kind, amount in zip(kinds, amounts, strict=True)]
        self.assertTrue(slots == expected + [0] * (ROWS - len(kinds)))
        self.assertGreaterEqual(budget, 20)
        self.assertLess(len(result), 400_000)
        return request, result

    def test_random_rows_equal_the_plain_computation(self):
        chance = random.Random(2)
        for query, rows in ([1], 1), ([0, 0], 100), ([1, 0, 1, 1, 0], ROWS - 1):
            kinds = [chance.randrange(len(query)) for _ in range(rows)]
            self.check(query, kinds, [chance.randint(0, LARGEST_AMOUNT) for _ in range(rows)])

    def test_extreme_amounts_in_sixteen_categories(self):
        chance = random.Random(3)
        kinds = [chance.randrange(16) for _ in range(ROWS)]
        extremes = [0, 1, 2**31, 2**32 - 1, 2**32, LARGEST_AMOUNT, TABLE_MODULUS - 1]
        self.check([1] * 16, kinds, [LARGEST_AMOUNT] * ROWS)
        self.check([0, 1] * 8, kinds, [chance.choice(extremes) for _ in range(ROWS)])

    def test_two_evaluators_agree_bit_for_bit(self):
        request, result = self.check([1, 0], [0, 1, 0], [5, 6, 7])
        self.assertTrue(answers([request, request]) == [[b"ok", result]] * 2)


class CSV(Case):
    def read(self, text, delimiter=b",", limit=NO_LIMIT):
        problem, *records = ask(b"csv", text.encode(), delimiter, limit)
        return problem, [[cell.decode() for cell in frames(record)[0]] for record in records]

    def test_a_spreadsheet_keeps_its_rows(self):
        text = '\ufeff"Bücher; 2026"\r\n\r\nkind; "a ""b""\r\nc"\r\nfood;12,50\r;\nlast'
        rows = [["Bücher; 2026"], [], ["kind", 'a "b"\r\nc'], ["food", "12,50"], ["", ""], ["last"]]
        self.assertEqual(self.read(text, b";"), (b"", rows))
        self.assertEqual(self.read("a\t\tb\u2028c", b"\t"), (b"", [["a", "", "b\u2028c"]]))
        self.assertEqual(self.read(""), (b"", []))

    def test_a_problem_is_about_the_row_after_the_last(self):
        for bad in '"secret"x\nz', '"secret\nz', "secret" * 30_000:
            problem, rows = self.read("a\n\n" + bad)
            self.assertEqual(rows, [["a"], []])
            self.assertTrue(problem)
            self.assertNotIn(b"secret", problem)

    def test_it_stops_at_the_row_limit(self):
        self.assertEqual(self.read('a\nb\n"c', limit=pack([2])), (b"", [["a"], ["b"]]))
        self.assertEqual(self.read("a", limit=pack([0])), (b"", []))

    def test_a_million_rows(self):
        results = ask(b"csv", b"food,1250\n" * 1_000_000, b",", pack([1_000_001]))
        self.assertTrue(results == [b"", *[frame([b"food", b"1250"])] * 1_000_000])

    def test_it_works_without_tenseal(self):
        requests = frame([b"csv", b"a", b",", NO_LIMIT]) + frame([b"selftest"])
        expected = [[b"ok", b"", frame([b"a"])], [b"error", b"TenSEAL cannot be loaded"]]
        self.assertEqual(engine.run(requests, [sys.executable, "-S"]), expected)

    def test_refusals(self):
        delimiters = b"", b";;", b'"', b"\n", b"\r", b" ", b"\0", b"\xa7"
        self.assert_refused({
            **{repr(delimiter): [b"csv", b"a", delimiter, NO_LIMIT] for delimiter in delimiters},
            "Latin-1": [b"csv", b"B\xfccher", b",", NO_LIMIT],
            "short limit": [b"csv", b"a", b",", b"\1"],
            "answer above the file size limit": [b"csv", (b"x" * 99_999 + b"\n") * 700, b",", NO_LIMIT],
            "cells above the memory limit": [b"csv", b"," * (95 << 20), b",", NO_LIMIT],
        })


class ForeignBytes(Case):
    def test_a_broken_frame_gets_an_error_and_ends_the_process(self):
        good = frame([b"csv", b"", b",", NO_LIMIT])
        self.assertEqual(engine.run(b""), [])
        for data, message in (
            (b"\0", b"the frame is cut short"),
            (good[:-1], b"the frame is cut short"),
            (b"\xff" * 4 + good, b"the frame has too many fields"),
            (struct.pack(">II", 1, 2**32 - 1) + good, b"the frame is too large"),
            (struct.pack(">II4sI", 2, 4, b"keys", (96 << 20) - 15), b"the frame is too large"),
        ):
            self.assertEqual(engine.run(good + data), [[b"ok", b""], [b"error", message]])

    def test_over_a_socket_it_answers_before_the_input_ends(self):
        ours, theirs = socket.socketpair()
        with theirs:
            process = subprocess.Popen([engine.python(), "-I", "-B", engine.SCRIPT], stdin=theirs, stdout=theirs)
        ours.settimeout(engine.PATIENCE)
        with process, ours, ours.makefile("rb") as reader:
            expected = frame([b"ok", b"", *[frame([b"a"])] * 50_000])
            for _ in range(2):
                ours.sendall(frame([b"csv", b"a\n" * 50_000, b",", NO_LIMIT]))
                self.assertTrue(reader.read(len(expected)) == expected)
        self.assertEqual(process.returncode, 0)

    def test_wrong_arguments(self):
        (pin,), (table,) = encrypt(b"pin", [1]), encrypt(b"table", [1])
        secret, public, _ = keys(b"pin")
        self.assert_refused({
            "no fields": [],
            "unknown request": [b"sign"],
            "unknown set": [b"keys", b"ckks"],
            "selftest with an argument": [b"selftest", b""],
            "nothing to encrypt": [b"encrypt", b"pin", public],
            "18 encryptions": [b"encrypt", b"pin", public, *[b""] * 18],
            "17 decryptions": [b"decrypt", b"pin", secret, *[pin] * 17],
            "slot too large": [b"encrypt", b"pin", public, pack([PIN_MODULUS])],
            "negative slot": [b"encrypt", b"table", keys(b"table")[0], pack([2**64 - 1])],
            "too many slots": [b"encrypt", b"pin", public, pack([0] * 4097)],
            "half a slot": [b"encrypt", b"pin", public, bytes(4)],
            "a = 0": challenge(pin, a=0),
            "a too large": challenge(pin, a=PIN_MODULUS),
            "short seed": challenge(pin, seed=SEED[:32]),
            "no category": evaluate(table),
            "no amounts": evaluate(*[table] * 4),
            "17 categories": evaluate(*[table] * 35),
        })

    def test_what_these_tests_build_is_accepted_when_nothing_is_wrong(self):
        (pin,), (table,) = encrypt(b"pin", [1]), encrypt(b"table", [1])
        ask(*challenge(crafted.wrap(body(pin)), key=crafted.wrap(body(keys(b"pin")[1]))))
        ask(*evaluate(table, table, table, relin=crafted.wrap(body(keys(b"table")[2]))))
        ask(*challenge(crafted.ciphertext([1, 1])))
        decrypt(b"pin", crafted.ciphertext([1, 1], primes=crafted.PRIMES[:1]))

    def test_wrong_ciphertexts(self):
        (pin,), (table,) = encrypt(b"pin", [1]), encrypt(b"table", [1])
        wrong = {
            "empty": b"",
            "cut short": crafted.wrap(body(pin)[:-8]),
            "trailing byte": pin + b"\0",
            "other set": table,
            "other primes": crafted.ciphertext([1, 1], primes=crafted.PRIMES[::-1]),
            "public key": keys(b"pin")[1],
            "NTT form": crafted.ciphertext([1, 1], ntt=True),
            "transparent": crafted.ciphertext([1, 0]),
            "no parts": crafted.ciphertext([]),
            "three parts": crafted.ciphertext([1, 1, 1]),
            "coefficient too large": crafted.wrap(body(pin)[:-8] + b"\xff" * 8),
            "bomb": bomb(),
            "bomb of coefficients": bomb(body(pin)[:COUNT] + struct.pack("<Q", 1 << 32)),
            "bomb inside": crafted.wrap(body(pin)[:ARRAY] + bomb(struct.pack("<Q", 1 << 32))),
        }
        self.assert_refused({name: challenge(data) for name, data in wrong.items()})
        self.assert_refused({name: [b"decrypt", b"pin", keys(b"pin")[0], data] for name, data in wrong.items()})
        self.assert_refused({
            "low level": challenge(crafted.ciphertext([1, 1], primes=crafted.PRIMES[:1])),
            "other set": evaluate(table, pin, table),
            "a result": evaluate(*ask(*evaluate(table, table, table)) * 3),
        })

    def test_a_transparent_result(self):
        # With the seed, anybody can make a ciphertext that the challenge's own encryption cancels.
        (pin,) = encrypt(b"pin", [1])
        (once,) = ask(*challenge(pin, a=1))
        start = body(pin)[:COEFFICIENTS]
        values = zip(*(struct.unpack("<16384Q", body(data)[COEFFICIENTS:]) for data in (once, pin)), strict=True)
        mask = [(y - x) % crafted.PRIMES[index // 4096 % 2] for index, (x, y) in enumerate(values)]
        request = challenge(crafted.wrap(start + struct.pack("<16384Q", *mask)), a=1)
        self.assertTrue(answers([request]) == [[b"error", b"the result is transparent"]])

    def test_wrong_keys(self):
        (pin,), (table,) = encrypt(b"pin", [1]), encrypt(b"table", [1])
        public, relin = body(keys(b"pin")[1]), body(keys(b"table")[2])
        zeros = public[:COEFFICIENTS].ljust(len(public), b"\0")
        parameters, key_list = relin[:32], relin[40:]
        wrong = {
            "empty": b"",
            "public key": keys(b"table")[1],
            "no keys": crafted.wrap(parameters + bytes(8)),
            "an empty place": crafted.wrap(parameters + struct.pack("<QQ", 1, 0)),
            "keys in the wrong place": crafted.wrap(parameters + struct.pack("<QQ", 2, 0) + key_list),
            "too few": crafted.wrap(relin[:40] + struct.pack("<Q", 1) + relin[48:]),
            "bomb of places": bomb(parameters + struct.pack("<Q", 1 << 32)),
            "bomb of keys": bomb(parameters + struct.pack("<QQ", 1, 1 << 40)),
        }
        self.assert_refused({
            **{name: evaluate(table, table, table, relin=data) for name, data in wrong.items()},
            "secret key as public key": challenge(pin, key=keys(b"pin")[0]),
            "ciphertext as public key": challenge(pin, key=pin),
            "public key of the other set": challenge(pin, key=keys(b"table")[1]),
            "public key of zeros": challenge(pin, key=crafted.wrap(zeros)),
            "bomb as public key": challenge(pin, key=bomb()),
            "public key as secret key": [b"decrypt", b"pin", keys(b"pin")[1], pin],
            "secret key of the other set": [b"decrypt", b"pin", keys(b"table")[0], pin],
        })


class Fuzzing(Case):
    def setUp(self):
        self.chance = random.Random(os.environ.get("QULOUD_BFV_SEED", "0"))

    def mutate(self, data):
        """Mostly near the ends, where sizes and seeds are."""
        chance = self.chance
        near = chance.randrange(min(len(data), 160) + 1)
        at = chance.choice([near, near, len(data) - near, chance.randrange(len(data) + 1)])
        new = chance.choice([
            chance.randbytes(1),
            chance.randbytes(chance.randrange(32)),
            struct.pack("<Q", chance.choice([0, 1, 2, 3, 17, 2**31, 2**32, 2**63, 2**64 - 1])),
        ])
        return data[:at] + new + data[at + chance.choice([len(new)] * 5 + [0, 1, len(data)]) :]

    def test_mutated_fields(self):
        (pin,), (table,) = encrypt(b"pin", [1]), encrypt(b"table", [1])
        for rounds, valid in (
            (300, challenge(pin)),
            (100, [b"encrypt", b"pin", keys(b"pin")[1], pack([1, 2])]),
            (60, [b"encrypt", b"table", keys(b"table")[0], pack([1, 2])]),
            (200, [b"decrypt", b"pin", keys(b"pin")[0], pin]),
            (100, [b"decrypt", b"table", keys(b"table")[0], table]),
            (80, evaluate(table, table, table)),
            (1000, [b"csv", 'kind;"a ""b""\r\n";ü\r\n\r\nfood; 12,50\n'.encode(), b";", pack([9])]),
        ):
            bodies = {index: body(field) for index, field in enumerate(valid) if len(field) > 1000}
            requests = []
            for _ in range(rounds):
                index = self.chance.choice([*range(len(valid)), *list(bodies) * 4])
                inside = index in bodies and self.chance.random() < 0.7
                field = crafted.wrap(self.mutate(bodies[index])) if inside else self.mutate(valid[index])
                requests.append([*valid[:index], field, *valid[index + 1 :]])
            results = answers(requests)
            for answer in results:
                self.assert_well_formed(answer)
            self.assertIn(b"error", [answer[0] for answer in results], valid[0])

    def test_mutated_frames_and_garbage(self):
        valid = frame([b"csv", b"a,b\n", b",", pack([9])]) * 3
        for _ in range(12):
            for data in self.mutate(valid), self.chance.randbytes(self.chance.randrange(1, 200)):
                for answer in engine.run(data):
                    self.assert_well_formed(answer)


if __name__ == "__main__":
    if "QULOUD_TEST_BFV" not in os.environ:
        print("QULOUD_TEST_BFV does not name the engine's virtual environment")
        sys.exit(77)
    outcome = unittest.main(exit=False, verbosity=1).result
    failed = [test.id() for test, _ in outcome.failures + outcome.errors]
    for name in failed:
        print(f"FAILED {name}")
    print(f"{outcome.testsRun - len(failed)} passed, {len(failed)} failed")
    sys.exit(1 if failed else 0)

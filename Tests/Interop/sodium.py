"""The primitives of section 2: what Python has itself, and the rest from libsodium and libzstd."""

import ctypes
import hashlib
import hmac as _hmac
import os

_sodium = ctypes.CDLL("libsodium.so.23")
_zstd = ctypes.CDLL("libzstd.so.1")
if _sodium.sodium_init() < 0:
    raise RuntimeError("libsodium does not start")

ORDER = 2**252 + 27742317777372353535851937790883648493   # L, of ristretto255


class Refused(Exception):
    """Foreign bytes that are not what they should be."""


def _call(function, size, *arguments):
    """Calls a function of libsodium that writes `size` bytes to its first argument."""
    out = ctypes.create_string_buffer(size)
    if function(out, *arguments) != 0:
        raise Refused(function.__name__)
    return out.raw


def _long(number):
    return ctypes.c_ulonglong(number)


# Hashes and keys derived from keys

def sha256(data):
    return hashlib.sha256(data).digest()


def tree_hash(data):
    size = len(data) // 1024 * 64
    return sha256(b"".join(sha256(data[part * size:(part + 1) * size]) for part in range(16)) + data[16 * size:])


def hmac(key, message):
    return _hmac.digest(key, message, "sha256")


def same(left, right):
    return _hmac.compare_digest(left, right)


def b2(size, message, key=b"", personal=b""):
    return hashlib.blake2b(message, digest_size=size, key=key, person=personal.ljust(16, b"\0")).digest()


def derive(parent, purpose, context=b"", size=32):
    return b2(size, context, parent, purpose.encode())


# ChaCha20 without a tag, for keys that are used once

def mask(key, message):
    return _call(_sodium.crypto_stream_chacha20_ietf_xor, len(message), message, _long(len(message)), bytes(12), key)


# XChaCha20-Poly1305

def seal(key, nonce, message, about=b""):
    return _call(_sodium.crypto_aead_xchacha20poly1305_ietf_encrypt, len(message) + 16, None,
                 message, _long(len(message)), about, _long(len(about)), None, nonce, key)


def unseal(key, nonce, sealed, about=b""):
    if len(sealed) < 16:
        raise Refused("too short to be sealed")
    return _call(_sodium.crypto_aead_xchacha20poly1305_ietf_decrypt, len(sealed) - 16, None, None,
                 sealed, _long(len(sealed)), about, _long(len(about)), nonce, key)


def seal_with_nonce(key, message, about=b""):
    nonce = os.urandom(24)
    return nonce + seal(key, nonce, message, about)


def unseal_with_nonce(key, sealed, about=b""):
    return unseal(key, sealed[:24], sealed[24:], about)


# Ed25519

class Signer:
    def __init__(self, seed):
        self.public, self._secret = ctypes.create_string_buffer(32), ctypes.create_string_buffer(64)
        _sodium.crypto_sign_seed_keypair(self.public, self._secret, seed)
        self.public = self.public.raw

    def sign(self, message):
        return _call(_sodium.crypto_sign_detached, 64, None, message, _long(len(message)), self._secret)


def signed(public, message, signature):
    return (len(public) == 32 and len(signature) == 64 and
            _sodium.crypto_sign_verify_detached(signature, message, _long(len(message)), public) == 0)


# Boxes to a mailbox (X25519)

def box_keys(seed):
    """Public and secret key."""
    public, secret = ctypes.create_string_buffer(32), ctypes.create_string_buffer(32)
    _sodium.crypto_box_seed_keypair(public, secret, seed)
    return public.raw, secret.raw


def box_seal(message, public):
    return _call(_sodium.crypto_box_seal, len(message) + 48, message, _long(len(message)), public)


def box_open(sealed, public, secret):
    if len(sealed) < 48:
        raise Refused("too short to be a box")
    return _call(_sodium.crypto_box_seal_open, len(sealed) - 48, sealed, _long(len(sealed)), public, secret)


# ristretto255. Scalars are Python's integers: simple, and not made to resist whoever measures times.

def reduce64(wide):
    return int.from_bytes(wide, "little") % ORDER


def scalar_bytes(scalar):
    return scalar.to_bytes(32, "little")


def read_scalar(data):
    scalar = int.from_bytes(data, "little")
    if len(data) != 32 or scalar >= ORDER:
        raise Refused("not a scalar")
    return scalar


def check_point(point):
    # libsodium 1.0.18 takes the identity for valid, and overlooks the top bit.
    if len(point) != 32 or point == bytes(32) or point[31] & 128 or \
            not _sodium.crypto_core_ristretto255_is_valid_point(point):
        raise Refused("not a point")
    return point


def times(scalar, point=None):
    """scalar · point, or scalar · G. Refuses a result that is the identity."""
    if point is None:
        return _call(_sodium.crypto_scalarmult_ristretto255_base, 32, scalar_bytes(scalar))
    return _call(_sodium.crypto_scalarmult_ristretto255, 32, scalar_bytes(scalar), check_point(point))


def plus(left, right):
    return _call(_sodium.crypto_core_ristretto255_add, 32, left, right)


def point_from(uniform):
    """The point that 64 uniform bytes stand for (RFC 9496, element derivation)."""
    return _call(_sodium.crypto_core_ristretto255_from_hash, 32, uniform)


GENERATOR = times(1)


# zstd

_zstd.ZSTD_compressBound.restype = _zstd.ZSTD_compress.restype = _zstd.ZSTD_decompress.restype = ctypes.c_size_t
_zstd.ZSTD_findFrameCompressedSize.restype = ctypes.c_size_t
_zstd.ZSTD_getFrameContentSize.restype = ctypes.c_ulonglong
_zstd.ZSTD_compressBound.argtypes = [ctypes.c_size_t]
_zstd.ZSTD_compress.argtypes = [ctypes.c_char_p, ctypes.c_size_t, ctypes.c_char_p, ctypes.c_size_t, ctypes.c_int]
_zstd.ZSTD_decompress.argtypes = [ctypes.c_char_p, ctypes.c_size_t, ctypes.c_char_p, ctypes.c_size_t]
_zstd.ZSTD_findFrameCompressedSize.argtypes = [ctypes.c_char_p, ctypes.c_size_t]


def compress(data, level=3):
    room = _zstd.ZSTD_compressBound(len(data))
    out = ctypes.create_string_buffer(room)
    size = _zstd.ZSTD_compress(out, room, data, len(data), level)
    return out.raw[:size]


def expand(frame, most):
    """Expands exactly one frame, to `most` bytes at most (section 5, payload)."""
    if frame[:4] != b"\x28\xb5\x2f\xfd" or _zstd.ZSTD_findFrameCompressedSize(frame, len(frame)) != len(frame):
        raise Refused("not one frame")
    out = ctypes.create_string_buffer(most)
    size = _zstd.ZSTD_decompress(out, most, frame, len(frame))
    if size > most:    # errors are very large numbers
        raise Refused("does not expand")
    return out.raw[:size]

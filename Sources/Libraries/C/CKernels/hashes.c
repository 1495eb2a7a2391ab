#include "CKernels.h"

#ifdef __x86_64__
#include <cpuid.h>
#include <immintrin.h>
#include <string.h>

// SHA-256 (FIPS 180-4) of sixteen messages that have the same number of whole blocks.
enum { block_size = 64, block_words = 16, state_words = 8, digest_size = 32 };

static const uint32_t initial[state_words] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                              0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
static const uint32_t constants[64] __attribute__((aligned(16))) = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};

// MARK: Two at a time, by the instructions for it

// Each step of one hash waits for the one before it, so a processor has time for the steps of another in between.
#define WITH_SHA __attribute__((target("sha,sse4.1,ssse3")))
enum { hashes = 2 };

typedef struct {
    __m128i abef[hashes], cdgh[hashes];
} state;

WITH_SHA static void begin(state *state) {
    for (int hash = 0; hash < hashes; hash++) {
        state->abef[hash] = _mm_set_epi32(initial[0], initial[1], initial[4], initial[5]);
        state->cdgh[hash] = _mm_set_epi32(initial[2], initial[3], initial[6], initial[7]);
    }
}

// Takes `blocks` blocks of each message.
WITH_SHA static void add(state *state, const unsigned char *first, const unsigned char *second, size_t blocks) {
    const __m128i big_endian = _mm_set_epi64x(0x0c0d0e0f08090a0b, 0x0405060700010203);
    const unsigned char *from[hashes] = {first, second};
    __m128i abef[hashes] = {state->abef[0], state->abef[1]}, cdgh[hashes] = {state->cdgh[0], state->cdgh[1]};
    for (; blocks > 0; blocks--) {
        __m128i words[hashes][4];
        for (int hash = 0; hash < hashes; hash++) {
            for (int part = 0; part < 4; part++)
                words[hash][part] =
                    _mm_shuffle_epi8(_mm_loadu_si128((const __m128i *)from[hash] + part), big_endian);
            from[hash] += block_size;
        }
#pragma clang loop unroll(full)
        for (int round = 0; round < 16; round++) {
            const __m128i constant = _mm_load_si128((const __m128i *)constants + round);
#pragma clang loop unroll(full)
            for (int hash = 0; hash < hashes; hash++) {
                __m128i *word = words[hash], now = _mm_add_epi32(word[round & 3], constant);
                cdgh[hash] = _mm_sha256rnds2_epu32(cdgh[hash], abef[hash], now);
                if (round < 12) {
                    __m128i next = _mm_sha256msg1_epu32(word[round & 3], word[(round + 1) & 3]);
                    next = _mm_add_epi32(next, _mm_alignr_epi8(word[(round + 3) & 3], word[(round + 2) & 3], 4));
                    word[round & 3] = _mm_sha256msg2_epu32(next, word[(round + 3) & 3]);
                }
                abef[hash] = _mm_sha256rnds2_epu32(abef[hash], cdgh[hash], _mm_shuffle_epi32(now, 0x0e));
            }
        }
        for (int hash = 0; hash < hashes; hash++) {
            state->abef[hash] = abef[hash] = _mm_add_epi32(abef[hash], state->abef[hash]);
            state->cdgh[hash] = cdgh[hash] = _mm_add_epi32(cdgh[hash], state->cdgh[hash]);
        }
    }
}

WITH_SHA static void end(const state *state, int hash, unsigned char digest[32]) {
    const __m128i big_endian = _mm_set_epi64x(0x0c0d0e0f08090a0b, 0x0405060700010203);
    __m128i feba = _mm_shuffle_epi32(state->abef[hash], 0x1b), dchg = _mm_shuffle_epi32(state->cdgh[hash], 0xb1);
    __m128i dcba = _mm_blend_epi16(feba, dchg, 0xf0), hgfe = _mm_alignr_epi8(dchg, feba, 8);
    _mm_storeu_si128((__m128i *)digest, _mm_shuffle_epi8(dcba, big_endian));
    _mm_storeu_si128((__m128i *)digest + 1, _mm_shuffle_epi8(hgfe, big_endian));
}

static void in_pairs(const unsigned char *bytes, size_t size, const unsigned char *padding, unsigned char *digests) {
    for (int part = 0; part < quloud_parts; part += hashes) {
        state both;
        begin(&both);
        add(&both, bytes + part * size, bytes + (part + 1) * size, size / block_size);
        add(&both, padding, padding, 1);
        for (int hash = 0; hash < hashes; hash++) end(&both, hash, digests + (part + hash) * digest_size);
    }
}

static int has_sha(void) {
    static int known = -1;
    int answer = __atomic_load_n(&known, __ATOMIC_RELAXED);
    if (answer < 0) {
        unsigned a, b, c, d;
        answer = __get_cpuid(1, &a, &b, &c, &d) && (c & bit_SSE4_1) && (c & bit_SSSE3) &&
                 __get_cpuid_count(7, 0, &a, &b, &c, &d) && (b & bit_SHA);
        __atomic_store_n(&known, answer, __ATOMIC_RELAXED);
    }
    return answer;
}

// MARK: All at a time, each in a lane of a vector

// Written once; the compiler makes it for each width of registers.
#define INLINE static inline __attribute__((always_inline))
#define UNROLLED _Pragma("clang loop unroll(full)")
#define ROTATED(word, bits) ((word) >> (bits) | (word) << (32 - (bits)))
typedef uint32_t lanes __attribute__((vector_size(4 * quloud_parts)));

// A block of each message, `distance` bytes apart, as sixteen words with a lane for each message.
INLINE void load(lanes words[block_words], const unsigned char *bytes, size_t distance) {
    UNROLLED for (int part = 0; part < quloud_parts; part++) {
        lanes block;
        memcpy(&block, bytes + part * distance, block_size);
        __builtin_prefetch(bytes + part * distance + 4 * block_size);
        words[part] = (ROTATED(block, 8) & 0xff00ff00) | (ROTATED(block, 24) & 0x00ff00ff);
    }
    // Four perfect shuffles turn rows into columns.
    UNROLLED for (int turn = 0; turn < 4; turn++) {
        lanes mixed[block_words];
        UNROLLED for (int row = 0; row < 8; row++) {
            lanes one = words[row], other = words[row + 8];
            mixed[2 * row] = __builtin_shufflevector(one, other, 0, 16, 1, 17, 2, 18, 3, 19, 4, 20, 5, 21, 6, 22, 7, 23);
            mixed[2 * row + 1] =
                __builtin_shufflevector(one, other, 8, 24, 9, 25, 10, 26, 11, 27, 12, 28, 13, 29, 14, 30, 15, 31);
        }
        memcpy(words, mixed, sizeof mixed);
    }
}

// Section 6.2.2, with its letters.
INLINE void compress(lanes hash[state_words], lanes w[block_words]) {
    lanes a = hash[0], b = hash[1], c = hash[2], d = hash[3], e = hash[4], f = hash[5], g = hash[6], h = hash[7];
    UNROLLED for (int t = 0; t < 64; t++) {
        if (t >= 16) {
            lanes early = w[(t - 15) & 15], late = w[(t - 2) & 15];
            w[t & 15] += (ROTATED(early, 7) ^ ROTATED(early, 18) ^ early >> 3) + w[(t - 7) & 15] +
                         (ROTATED(late, 17) ^ ROTATED(late, 19) ^ late >> 10);
        }
        lanes t1 = h + (ROTATED(e, 6) ^ ROTATED(e, 11) ^ ROTATED(e, 25)) + (g ^ (e & (f ^ g))) + constants[t] + w[t & 15];
        lanes t2 = (ROTATED(a, 2) ^ ROTATED(a, 13) ^ ROTATED(a, 22)) + ((a & b) | (c & (a | b)));
        h = g, g = f, f = e, e = d + t1, d = c, c = b, b = a, a = t1 + t2;
    }
    hash[0] += a, hash[1] += b, hash[2] += c, hash[3] += d, hash[4] += e, hash[5] += f, hash[6] += g, hash[7] += h;
}

INLINE void in_lanes(const unsigned char *bytes, size_t size, const unsigned char *padding, unsigned char *digests) {
    lanes hash[state_words], words[block_words];
    for (int word = 0; word < state_words; word++) hash[word] = (lanes){0} + initial[word];
    for (size_t done = 0; done <= size; done += block_size) {
        load(words, done < size ? bytes + done : padding, done < size ? size : 0);
        compress(hash, words);
    }
    for (int part = 0; part < quloud_parts; part++) {
        for (int word = 0; word < state_words; word++) {
            uint32_t big_endian = __builtin_bswap32(hash[word][part]);
            memcpy(digests + part * digest_size + 4 * word, &big_endian, 4);
        }
    }
}

__attribute__((target("avx512f"), min_vector_width(512))) static void in_wide_lanes(
    const unsigned char *bytes, size_t size, const unsigned char *padding, unsigned char *digests) {
    in_lanes(bytes, size, padding, digests);
}

__attribute__((target("avx2"))) static void in_narrow_lanes(
    const unsigned char *bytes, size_t size, const unsigned char *padding, unsigned char *digests) {
    in_lanes(bytes, size, padding, digests);
}

int quloud_sha256_parts(int way, const unsigned char *bytes, size_t size, unsigned char *digests) {
    unsigned char padding[block_size] = {0x80};
    const uint64_t bits = __builtin_bswap64(8 * (uint64_t)size);
    memcpy(padding + block_size - sizeof bits, &bits, sizeof bits);
    if (way == 0 && __builtin_cpu_supports("avx512f")) in_wide_lanes(bytes, size, padding, digests);
    else if (way == 1 && has_sha()) in_pairs(bytes, size, padding, digests);
    else if (way == 2 && __builtin_cpu_supports("avx2")) in_narrow_lanes(bytes, size, padding, digests);
    else return 0;
    return 1;
}
#else
int quloud_sha256_parts(int way, const unsigned char *bytes, size_t size, unsigned char *digests) { return 0; }
#endif

// Loops over every byte of a chunk, in C for the instructions that they use.
#pragma once
#include <stddef.h>
#include <stdint.h>

enum { quloud_parts = 16, quloud_sha256_ways = 3 };

/// SHA-256 of each of sixteen parts that lie one behind the other, `size` bytes each, a multiple of 64; 32 bytes for each in `digests`.
/// Ways are counted from 0, the fastest first. Returns 0, and does nothing, where the processor lacks the instructions for that one.
int quloud_sha256_parts(int way, const unsigned char *bytes, size_t size, unsigned char *digests);

// Sums modulo p = 2^61 - 1 over bytes that are taken seven at a time, as numbers of 56 bits, little-endian. A block has at most 1,170 of
// them, so that 128 bits hold a sum of products.

enum { quloud_width = 1170 };

static inline uint64_t quloud_modulo(unsigned __int128 value) {
    const uint64_t p = (UINT64_C(1) << 61) - 1;
    unsigned __int128 folded = (value & p) + (value >> 61);
    uint64_t sum = (uint64_t)(folded & p) + (uint64_t)(folded >> 61);
    return sum >= p ? sum - p : sum;
}

static inline uint64_t quloud_multiply_add(uint64_t one, uint64_t other, uint64_t more) {
    return quloud_modulo((unsigned __int128)one * other + more);
}

/// The sum of factor · number over a block. `factors` has one for each number, below p.
uint64_t quloud_weigh(const uint64_t *factors, const unsigned char *block, size_t count);

/// Adds weight · number to the sum of each number's place, block by block, each with a weight of its own, below p.
void quloud_gather(uint64_t *sums, const uint64_t *weights, const unsigned char *bytes, size_t count);

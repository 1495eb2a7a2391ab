#include "CKernels.h"
#include <string.h>

typedef unsigned __int128 wide;
enum { number_size = 7, block_size = number_size * quloud_width };

static inline uint64_t number(const unsigned char *bytes, size_t left) {
    uint64_t value = 0;
    if (left >= sizeof value) {
        memcpy(&value, bytes, sizeof value);
        return value & ((UINT64_C(1) << 56) - 1);
    }
    memcpy(&value, bytes, left < number_size ? left : number_size);
    return value;
}

#if defined(__x86_64__) || defined(__aarch64__)
// Four numbers at a time. A processor multiplies numbers of 32 bits four at a time, so each number and each factor is taken as two: the
// low 30 bits, and what is above. Products of the same weight are added up seven times before they could leave their 64 bits.
#ifdef __x86_64__
#define WITH_VECTORS __attribute__((target("avx2")))
static int has_vectors(void) { return __builtin_cpu_supports("avx2"); }
#else
// Every arm64 processor has NEON.
#define WITH_VECTORS
static int has_vectors(void) { return 1; }
#endif
typedef uint64_t four __attribute__((vector_size(32)));
typedef unsigned char half_vector __attribute__((vector_size(16)));
enum { together = 7, at_once = 4, low_bits = 30 };
static const uint64_t low_mask = (UINT64_C(1) << low_bits) - 1, in_32_bits = UINT32_MAX;

typedef struct { four low, middle, high; } products;

WITH_VECTORS static inline __attribute__((always_inline)) four four_numbers(const unsigned char *bytes) {
    half_vector first, second;
    memcpy(&first, bytes, sizeof first);
    memcpy(&second, bytes + 2 * number_size, sizeof second);
    return (four)__builtin_shufflevector(first, second, 0, 1, 2, 3, 4, 5, 6, 6, 7, 8, 9, 10, 11, 12, 13, 13, 16, 17,
                                         18, 19, 20, 21, 22, 22, 23, 24, 25, 26, 27, 28, 29, 29) &
           ((UINT64_C(1) << 56) - 1);
}

WITH_VECTORS static inline __attribute__((always_inline)) void add(products *sum, four numbers, four low, four high) {
    four number_low = numbers & low_mask, number_high = numbers >> low_bits;
    // Said again for the compiler, which then multiplies 32 bits.
    low &= in_32_bits, high &= in_32_bits;
    sum->low += number_low * low;
    sum->middle += number_low * high + number_high * low;
    sum->high += number_high * high;
}

static inline __attribute__((always_inline)) wide joined(const products *sum, int lane) {
    return sum->low[lane] + ((wide)sum->middle[lane] << low_bits) + ((wide)sum->high[lane] << 2 * low_bits);
}

WITH_VECTORS static wide weigh_four(const uint64_t *factors, const unsigned char *block, size_t groups) {
    wide total = 0;
    while (groups > 0) {
        products sum = {{0}, {0}, {0}};
        size_t some = groups < together ? groups : together;
        groups -= some;
        for (; some > 0; some--, factors += at_once, block += at_once * number_size) {
            four factor;
            memcpy(&factor, factors, sizeof factor);
            add(&sum, four_numbers(block), factor & low_mask, factor >> low_bits);
        }
        for (int lane = 0; lane < at_once; lane++) total += joined(&sum, lane);
    }
    return total;
}

// Up to `together` whole blocks.
WITH_VECTORS static void gather_four(wide *sums, const uint64_t *weights, const unsigned char *bytes, size_t blocks) {
    four low[together], high[together];
    for (size_t block = 0; block < blocks; block++) {
        low[block] = (four){0} + (weights[block] & low_mask);
        high[block] = (four){0} + (weights[block] >> low_bits);
    }
    for (size_t place = 0; place + at_once <= quloud_width; place += at_once) {
        products sum = {{0}, {0}, {0}};
        const unsigned char *from = bytes + number_size * place;
        for (size_t block = 0; block < blocks; block++, from += block_size) add(&sum, four_numbers(from), low[block], high[block]);
        for (int lane = 0; lane < at_once; lane++) sums[place + lane] += joined(&sum, lane);
    }
}
#else
enum { together = 1, at_once = 1 };
static int has_vectors(void) { return 0; }
static wide weigh_four(const uint64_t *factors, const unsigned char *block, size_t groups) { return 0; }
static void gather_four(wide *sums, const uint64_t *weights, const unsigned char *bytes, size_t blocks) {}
#endif

uint64_t quloud_weigh(const uint64_t *factors, const unsigned char *block, size_t count) {
    wide sum = 0;
    size_t done = 0;
    if (has_vectors() && count >= 64) {
        // Four numbers are read as 30 bytes.
        size_t groups = (count - 2) / (at_once * number_size);
        sum = weigh_four(factors, block, groups);
        done = groups * at_once;
    }
    for (size_t at = done * number_size; at < count; at += number_size, done++)
        sum += (wide)factors[done] * number(block + at, count - at);
    return quloud_modulo(sum);
}

// The numbers of a block from `place` on.
static void gather_rest(wide *sums, uint64_t weight, const unsigned char *block, size_t count, size_t place) {
    for (size_t at = place * number_size; at < count; at += number_size, place++)
        sums[place] += (wide)weight * number(block + at, count - at);
}

// Adds the next block or blocks. Returns how many.
static size_t gather_some(wide *sums, const uint64_t *weights, const unsigned char *bytes, size_t count) {
    size_t blocks = count / block_size < together ? count / block_size : together;
    if (blocks == 0 || !has_vectors()) {
        gather_rest(sums, *weights, bytes, count < block_size ? count : block_size, 0);
        return 1;
    }
    gather_four(sums, weights, bytes, blocks);
    for (size_t block = 0; block < blocks; block++)
        gather_rest(sums, weights[block], bytes + block * block_size, block_size, quloud_width / at_once * at_once);
    return blocks;
}

void quloud_gather(uint64_t *sums, const uint64_t *weights, const unsigned char *bytes, size_t count) {
    wide sum[quloud_width];
    while (count > 0) {
        for (size_t place = 0; place < quloud_width; place++) sum[place] = sums[place];
        // Products have 117 bits: there is room for 2,047 of them beside a sum.
        for (size_t blocks = 0; blocks < 1024 && count > 0;) {
            size_t some = gather_some(sum, weights, bytes, count);
            size_t size = count < some * block_size ? count : some * block_size;
            blocks += some, weights += some, bytes += size, count -= size;
        }
        for (size_t place = 0; place < quloud_width; place++) sums[place] = quloud_modulo(sum[place]);
    }
}

// In C, because tests draw megabytes, which takes unoptimized Swift longer than the tests themselves.
#include "CSeeded.h"

static uint64_t rotated(uint64_t word, int count) { return word << count | word >> (64 - count); }

static uint64_t next(uint64_t words[4]) {
    uint64_t result = rotated(words[1] * 5, 7) * 9;
    uint64_t shifted = words[1] << 17;
    words[2] ^= words[0];
    words[3] ^= words[1];
    words[1] ^= words[2];
    words[0] ^= words[3];
    words[2] ^= shifted;
    words[3] = rotated(words[3], 45);
    return result;
}

void quloud_seeded_fill(quloud_seeded *state, uint8_t *bytes, size_t count) {
    uint64_t word = 0;
    for (size_t index = 0; index < count; index++) {
        word = index % 8 == 0 ? next(state->words) : word << 8;
        bytes[index] = (uint8_t)(word >> 56);
    }
}

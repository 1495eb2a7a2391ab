#pragma once

#include <stddef.h>
#include <stdint.h>

/// The state of xoshiro256**.
typedef struct {
    uint64_t words[4];
} quloud_seeded;

/// Writes each word big-endian, and drops what is left of the last one.
void quloud_seeded_fill(quloud_seeded *state, uint8_t *bytes, size_t count);

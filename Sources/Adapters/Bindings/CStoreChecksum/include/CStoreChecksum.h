#pragma once
#include <stddef.h>
#include <stdint.h>

/// Extends the CRC32C (Castagnoli, reflected) `crc` over `count` more bytes. Start with 0.
/// Uses the CPU instruction if available, and a lookup table otherwise. Both give the same value.
uint32_t gala_crc32c(uint32_t crc, const void *bytes, size_t count);

/// The table-based implementation, exposed so that tests can compare it with the CPU instruction.
uint32_t gala_crc32c_portable(uint32_t crc, const void *bytes, size_t count);

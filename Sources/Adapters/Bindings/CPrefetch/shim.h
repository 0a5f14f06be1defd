#pragma once

/// Prefetches the cache line at an address. Swift has no equivalent.
static inline void gala_prefetch(const void *address) { __builtin_prefetch(address); }

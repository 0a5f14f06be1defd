#pragma once

/// Starts to load the cache line at an address, and does not wait for it. Swift has no such function.
static inline void gala_prefetch(const void *address) { __builtin_prefetch(address); }

#pragma once
#include <zlib.h>

// `deflateInit2` and `inflateInit2` are macros, which Swift cannot call. 16 selects the gzip format.
static inline int gala_gzip_init(z_streamp stream, int level) {
    return deflateInit2(stream, level, Z_DEFLATED, 16 + MAX_WBITS, 8, Z_DEFAULT_STRATEGY);
}

static inline int gala_gunzip_init(z_streamp stream) { return inflateInit2(stream, 16 + MAX_WBITS); }

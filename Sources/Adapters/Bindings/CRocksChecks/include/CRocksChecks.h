#pragma once

// Detects damaged tables and cache misses where RocksDB's C API cannot.
// `CheckedIterator.cpp` and `TableFile.cpp` explain why.

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

struct rocksdb_t;
struct rocksdb_iterator_t;
struct rocksdb_options_t;
struct rocksdb_readoptions_t;

/// The `format_version` of all tables. A table that states another one is damaged.
#define GALA_TABLE_FORMAT_VERSION 5

/// Makes a database read its tables through the file system that checked iterators rely on.
void gala_options_set_checked_file_system(struct rocksdb_options_t *options);

/// Makes compactions end a table once it has `min_table_bytes`, and the first `prefix_bytes` of its keys have changed.
void gala_options_set_table_boundaries(struct rocksdb_options_t *options, size_t prefix_bytes, size_t min_table_bytes);

/// Stops each compaction whose output would leave less than `bytes` free. RocksDB starts an automatic one again after the
/// next flush, or after a second if several are due. It needs the checked file system.
void gala_options_reserve_disk_space(struct rocksdb_options_t *options, uint64_t bytes);

/// Merges a range's tables down to the last level. Returns false if that limit has stopped the work.
bool gala_compact_range(struct rocksdb_t *database, const char *lower, size_t lower_bytes, const char *upper,
                        size_t upper_bytes);

/// Like `rocksdb_create_iterator`, but the iterator fails for good as soon as one of its table reads has failed.
///
/// The database must use the checked file system, without direct or mapped reads. `options` must not ask for readahead
/// or asynchronous reads. They are changed, and must not be used for anything else.
struct rocksdb_iterator_t *gala_create_checked_iterator(struct rocksdb_t *database,
                                                        struct rocksdb_readoptions_t *options);

/// Reads a table from the disk, and verifies the checksums of all its blocks.
///
/// `proceed` is called after each read, with its size. It may block, and cancels the verification by returning false.
/// On failure or cancellation, `*error` is set to a message that the caller frees with `rocksdb_free`.
void gala_verify_table(const char *path, bool (*proceed)(void *context, size_t bytes), void *context, char **error);

/// The text of the I/O error with which a cache-only read fails.
#define GALA_NOT_CACHED "not cached"

/// Sets whether the calling thread's table reads fail instead of waiting for the disk. Returns the previous setting.
bool gala_set_cache_only(bool isCacheOnly);

/// Returns whether the calling thread's last lookup has failed in that way, in which case its result must be ignored.
/// Call it once after each lookup.
bool gala_take_cache_miss(void);

/// Counts the calling thread's disk reads separately.
void gala_mark_loop_thread(void);

typedef struct {
    uint64_t cache_hits, cache_misses, disk_reads, loop_disk_reads;
} gala_read_counts_t;

gala_read_counts_t gala_read_counts(void);

#ifdef __cplusplus
}
#endif

// Limits the disk space of compactions, and reports the refusal of a manual one, which RocksDB's C API does not.

#include <rocksdb/db.h>
#include <rocksdb/options.h>
#include <rocksdb/sst_file_manager.h>

#include "CRocksChecks.h"
#include "Unwrap.h"

using namespace rocksdb;

void gala_options_limit_compactions(rocksdb_options_t *handle, uint64_t bytes) {
    // The manager starts a compaction if its tables, the inputs of all compactions and a buffer fit into a maximum.
    // But tables that exceed the maximum are a background error, which stops all writes. A huge buffer, which is also
    // added to the maximum, keeps the first check and disables the second.
    constexpr uint64_t buffer = uint64_t(1) << 60;
    Options &options = gala::unwrap<Options>(handle);
    if (!options.sst_file_manager) {
        // RocksDB would preallocate each output table at up to its full size, so a compaction could exceed its input.
        options.allow_fallocate = false;
        options.sst_file_manager.reset(NewSstFileManager(options.env));
        options.sst_file_manager->SetCompactionBufferSize(buffer);
    }
    options.sst_file_manager->SetMaxAllowedSpaceUsage(buffer + options.sst_file_manager->GetTotalSize() + bytes);
}

bool gala_compact_range(rocksdb_t *database, const char *lower, size_t lower_bytes, const char *upper,
                        size_t upper_bytes) {
    CompactRangeOptions options;
    // Automatic compactions must go on, or writes would stall.
    options.exclusive_manual_compaction = false;
    // Because there is a compaction filter, the default would rewrite the whole last level once more.
    options.bottommost_level_compaction = BottommostLevelCompaction::kSkip;
    const Slice begin(lower, lower_bytes), end(upper, upper_bytes);
    return !gala::unwrap<DB *>(database)->CompactRange(options, &begin, &end).IsCompactionTooLarge();
}

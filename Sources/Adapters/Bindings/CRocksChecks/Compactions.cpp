// Stops a compaction that needs a disk's reserved space, and reports that for a manual one, which RocksDB's C API does not.

#include <rocksdb/db.h>
#include <rocksdb/listener.h>
#include <rocksdb/options.h>
#include <sys/statvfs.h>

#include "CRocksChecks.h"
#include "CompactionSpace.h"
#include "Unwrap.h"

using namespace rocksdb;

namespace gala {
namespace {

/// The space that the compaction on this thread must leave. Zero on other threads.
thread_local uint64_t reservedBytes = 0;

class ReserveListener final : public EventListener {
public:
    explicit ReserveListener(uint64_t bytes) : bytes_(bytes) {}

    void OnSubcompactionBegin(const SubcompactionJobInfo &) override { reservedBytes = bytes_; }
    void OnSubcompactionCompleted(const SubcompactionJobInfo &) override { reservedBytes = 0; }

private:
    const uint64_t bytes_;
};

class LimitedFile final : public FSWritableFileOwnerWrapper {
public:
    LimitedFile(std::unique_ptr<FSWritableFile> file, std::string path)
        : FSWritableFileOwnerWrapper(std::move(file)), path_(std::move(path)) {}

    IOStatus Append(const Slice &data, const IOOptions &options, IODebugContext *debug) override {
        // After this status, RocksDB deletes the output and goes on. Any other would stop all writes.
        if (!fits(data.size())) return status_to_io_status(Status::CompactionTooLarge());
        return target()->Append(data, options, debug);
    }

    IOStatus Append(const Slice &data, const IOOptions &options, const DataVerificationInfo &,
                    IODebugContext *debug) override {
        return Append(data, options, debug);
    }

private:
    /// A disk that cannot be measured must not stop compactions.
    bool fits(size_t bytes) const {
        struct statvfs disk;
        return statvfs(path_.c_str(), &disk) != 0 || uint64_t(disk.f_bavail) * disk.f_frsize >= reservedBytes + bytes;
    }

    const std::string path_;
};

}  // namespace

void limitCompactionOutput(const std::string &path, std::unique_ptr<FSWritableFile> &file) {
    if (reservedBytes > 0 && Slice(path).ends_with(".sst")) file = std::make_unique<LimitedFile>(std::move(file), path);
}

}  // namespace gala

void gala_options_reserve_disk_space(rocksdb_options_t *handle, uint64_t bytes) {
    Options &options = gala::unwrap<Options>(handle);
    // RocksDB would preallocate each output table at up to its full size, which no write would check.
    options.allow_fallocate = false;
    options.listeners.push_back(std::make_shared<gala::ReserveListener>(bytes));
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

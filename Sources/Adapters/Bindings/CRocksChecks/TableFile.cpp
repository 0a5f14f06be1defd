// Cache-only reads, below RocksDB. Its own `kBlockCacheTier` does not see the page cache, and reports a miss through
// the same code that looks for the row. Here the file records the miss, so no result of RocksDB can hide it.
// On a file system without `RWF_NOWAIT`, such as tmpfs, every read outside the block cache counts as a miss.

#include "TableFile.h"

#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <system_error>
#include <utility>

#include "CRocksChecks.h"
#include "ReadMonitor.h"

using namespace rocksdb;

namespace gala {
namespace {

thread_local bool isCacheOnly = false;
thread_local bool hasLookupMissed = false;
thread_local bool isLoopThread = false;

std::atomic<uint64_t> cacheHits, cacheMisses, diskReads, loopDiskReads;

void increment(std::atomic<uint64_t> &counter) { counter.fetch_add(1, std::memory_order_relaxed); }

IOStatus systemError(int code, const std::string &context) {
    const std::string reason = std::generic_category().message(code);
    return code == ENOENT ? IOStatus::PathNotFound(context, reason) : IOStatus::IOError(context, reason);
}

class TableFile final : public FSRandomAccessFile {
public:
    TableFile(int descriptor, std::string path) : descriptor_(descriptor), path_(std::move(path)) {}
    ~TableFile() override { close(descriptor_); }

    IOStatus Read(uint64_t offset, size_t bytes, const IOOptions &, Slice *result, char *scratch,
                  IODebugContext *) const override {
        *result = Slice(scratch, 0);
        // Any failure is a miss, also on a file system without this flag. The blocking read reports real errors.
        const iovec buffer{scratch, bytes};
        if (preadv2(descriptor_, &buffer, 1, offset, RWF_NOWAIT) == static_cast<ssize_t>(bytes)) {
            *result = Slice(scratch, bytes);
            return IOStatus::OK();
        }
        if (IOStatus access = checkDiskAccess(); !access.ok()) return access;
        increment(diskReads);
        if (isLoopThread) increment(loopDiskReads);
        return readBlocking(offset, bytes, result, scratch);
    }

    /// Only a hint. If it were reported as unsupported, iterators would read several blocks at once.
    IOStatus Prefetch(uint64_t offset, size_t bytes, const IOOptions &, IODebugContext *) override {
        // The call blocks while the device's queue is full.
        if (!isCacheOnly) readahead(descriptor_, offset, bytes);
        return IOStatus::OK();
    }

    void Hint(AccessPattern pattern) override {
        posix_fadvise(descriptor_, 0, 0, pattern == kRandom ? POSIX_FADV_RANDOM : POSIX_FADV_NORMAL);
    }

private:
    IOStatus readBlocking(uint64_t offset, size_t bytes, Slice *result, char *scratch) const {
        size_t done = 0;
        while (done < bytes) {
            const ssize_t count = pread(descriptor_, scratch + done, bytes - done, offset + done);
            if (count == 0) break;
            if (count > 0) {
                done += count;
            } else if (const int code = errno; code != EINTR) {
                return systemError(code, "While pread offset " + std::to_string(offset) + " len " +
                                             std::to_string(bytes) + ": " + path_);
            }
        }
        *result = Slice(scratch, done);
        return IOStatus::OK();
    }

    const int descriptor_;
    const std::string path_;
};

}  // namespace

IOStatus checkDiskAccess() {
    if (!isCacheOnly) return IOStatus::OK();
    // An iterator learns of the miss from its monitor.
    if (!ReadMonitor::current()) hasLookupMissed = true;
    return IOStatus::IOError(GALA_NOT_CACHED);
}

IOStatus openTableFile(const std::string &path, std::unique_ptr<FSRandomAccessFile> *result) {
    while (true) {
        const int descriptor = open(path.c_str(), O_RDONLY | O_CLOEXEC);
        if (descriptor >= 0) {
            *result = std::make_unique<TableFile>(descriptor, path);
            return IOStatus::OK();
        }
        if (const int code = errno; code != EINTR) {
            return systemError(code, "While open a file for random read: " + path);
        }
    }
}

}  // namespace gala

bool gala_set_cache_only(bool isCacheOnly) { return std::exchange(gala::isCacheOnly, isCacheOnly); }

bool gala_take_cache_miss(void) {
    if (!gala::isCacheOnly) return false;
    const bool hasMissed = std::exchange(gala::hasLookupMissed, false);
    gala::increment(hasMissed ? gala::cacheMisses : gala::cacheHits);
    return hasMissed;
}

void gala_mark_loop_thread(void) { gala::isLoopThread = true; }

gala_read_counts_t gala_read_counts(void) {
    return {gala::cacheHits, gala::cacheMisses, gala::diskReads, gala::loopDiskReads};
}

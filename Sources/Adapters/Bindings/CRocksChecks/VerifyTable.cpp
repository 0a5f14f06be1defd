// Verifies a table with a reader of its own. The database's reader would answer from its cache, and never reads a
// table's footer or pinned blocks again.

#include <rocksdb/cache.h>
#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/sst_file_reader.h>

#include <cstring>
#include <functional>

#include "CRocksChecks.h"
#include "TableFormat.h"

using namespace rocksdb;

namespace gala {
namespace {

using Proceed = std::function<bool(size_t bytes)>;

class PacedFile final : public FSRandomAccessFileOwnerWrapper {
public:
    PacedFile(std::unique_ptr<FSRandomAccessFile> file, Proceed proceed)
        : FSRandomAccessFileOwnerWrapper(std::move(file)), proceed_(std::move(proceed)) {}

    IOStatus Read(uint64_t offset, size_t bytes, const IOOptions &options, Slice *result, char *scratch,
                  IODebugContext *debug) const override {
        IOStatus status = target()->Read(offset, bytes, options, result, scratch, debug);
        if (status.ok() && !proceed_(result->size())) return IOStatus::Aborted("the verification was cancelled");
        return status;
    }

private:
    const Proceed proceed_;
};

class PacedFileSystem final : public FileSystemWrapper {
public:
    explicit PacedFileSystem(Proceed proceed)
        : FileSystemWrapper(FileSystem::Default()), proceed_(std::move(proceed)) {}

    const char *Name() const override { return "gala.paced"; }

    /// Bypasses the page cache where the file system allows it: the cache would hide damage on the disk, and lose pages
    /// that requests need.
    IOStatus NewRandomAccessFile(const std::string &path, const FileOptions &options,
                                 std::unique_ptr<FSRandomAccessFile> *result, IODebugContext *debug) override {
        FileOptions direct = options;
        direct.use_direct_reads = true;
        IOStatus status = target()->NewRandomAccessFile(path, direct, result, debug);
        if (!status.ok()) status = target()->NewRandomAccessFile(path, options, result, debug);
        if (status.ok()) *result = std::make_unique<PacedFile>(std::move(*result), proceed_);
        return status;
    }

private:
    const Proceed proceed_;
};

/// The partitions of a filter are verified only when a table is opened with a block cache and a filter policy, whose
/// parameters do not matter.
TableFactory *makeTableFactory() {
    BlockBasedTableOptions table;
    table.block_cache = NewLRUCache(1 << 20);
    table.filter_policy.reset(NewBloomFilterPolicy(10));
    return NewBlockBasedTableFactory(table);
}

Status verifyTable(const std::string &path, Proceed proceed) {
    TableFormat format;
    Status status = TableFormat::read(*FileSystem::Default(), path, format);
    if (!status.ok()) return status;

    const auto environment = NewCompositeEnv(std::make_shared<PacedFileSystem>(std::move(proceed)));
    Options options;
    options.env = environment.get();
    options.table_factory.reset(makeTableFactory());
    SstFileReader reader(options);
    status = reader.Open(path);
    return status.ok() ? reader.VerifyChecksum() : status;
}

}  // namespace
}  // namespace gala

void gala_verify_table(const char *path, bool (*proceed)(void *, size_t), void *context, char **error) {
    const Status status = gala::verifyTable(path, [=](size_t bytes) { return proceed(context, bytes); });
    if (!status.ok()) *error = strdup(status.ToString().c_str());
}

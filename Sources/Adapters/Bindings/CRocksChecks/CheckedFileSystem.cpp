// A file system that reports each failed table read to the current `ReadMonitor`, that lets RocksDB's info log
// survive a full disk, and that keeps compactions out of the reserved space.

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <rocksdb/options.h>

#include "CRocksChecks.h"
#include "CompactionSpace.h"
#include "ReadMonitor.h"
#include "TableFile.h"
#include "TableFormat.h"
#include "Unwrap.h"

using namespace rocksdb;

namespace gala {
namespace {

class CheckedFile final : public FSRandomAccessFileOwnerWrapper {
public:
    CheckedFile(std::unique_ptr<FSRandomAccessFile> file, TableFormat format)
        : FSRandomAccessFileOwnerWrapper(std::move(file)), format_(std::move(format)) {}

    ~CheckedFile() override {
        ReadMonitor *monitor = ReadMonitor::current();
        if (!monitor || !monitor->isOpening(this)) return;
        monitor->record(Status::Corruption("invalid table metadata in " + format_.path));
        monitor->endOpening();
    }

    IOStatus Read(uint64_t offset, size_t bytes, const IOOptions &options, Slice *result, char *scratch,
                  IODebugContext *debug) const override {
        IOStatus status = target()->Read(offset, bytes, options, result, scratch, debug);
        if (status.ok() && result->size() < bytes && offset + result->size() < format_.fileBytes) {
            status = format_.corruption("unexpected end of file", offset);
        }
        ReadMonitor *monitor = ReadMonitor::current();
        if (!monitor) return status;
        // RocksDB verifies what it reads to open a table. After that, each read of an iterator is exactly one block.
        if (status.ok() && !monitor->isOpening(this)) status = format_.verifyBlock(*result, offset);
        monitor->record(status);
        return status;
    }

    private:
    const TableFormat format_;
};

/// Drops what it cannot write. RocksDB's logger goes on writing after an error, which fails an assertion.
class InfoLogFile final : public FSWritableFileOwnerWrapper {
public:
    using FSWritableFileOwnerWrapper::FSWritableFileOwnerWrapper;

    IOStatus Append(const Slice &data, const IOOptions &options, IODebugContext *debug) override {
        target()->Append(data, options, debug).PermitUncheckedError();
        return IOStatus::OK();
    }

    IOStatus Append(const Slice &data, const IOOptions &options, const DataVerificationInfo &,
                    IODebugContext *debug) override {
        return Append(data, options, debug);
    }
};

class CheckedFileSystem final : public FileSystemWrapper {
public:
    CheckedFileSystem() : FileSystemWrapper(FileSystem::Default()) {}

    const char *Name() const override { return "gala.checked"; }

    /// The wrapper's own implementation would bypass `NewWritableFile`.
    IOStatus NewLogger(const std::string &path, const IOOptions &options, std::shared_ptr<Logger> *result,
                       IODebugContext *debug) override {
        return FileSystem::NewLogger(path, options, result, debug);
    }

    IOStatus NewWritableFile(const std::string &path, const FileOptions &options,
                             std::unique_ptr<FSWritableFile> *result, IODebugContext *debug) override {
        IOStatus status = target()->NewWritableFile(path, options, result, debug);
        if (status.ok() && Slice(path).ends_with("/LOG")) *result = std::make_unique<InfoLogFile>(std::move(*result));
        if (status.ok()) limitCompactionOutput(path, *result);
        return status;
    }

    IOStatus NewRandomAccessFile(const std::string &path, const FileOptions &options,
                                 std::unique_ptr<FSRandomAccessFile> *result, IODebugContext *debug) override {
        if (!Slice(path).ends_with(".sst")) return target()->NewRandomAccessFile(path, options, result, debug);
        TableFormat format;
        // RocksDB tolerates some failures while it opens a table, so a cache-only read must not begin that.
        IOStatus status = checkDiskAccess();
        if (status.ok()) status = TableFormat::read(*target(), path, format);
        if (status.ok()) status = openTableFile(path, result);
        if (status.ok()) *result = std::make_unique<CheckedFile>(std::move(*result), std::move(format));
        if (ReadMonitor *monitor = ReadMonitor::current()) {
            if (status.ok()) monitor->beginOpening(result->get());
            monitor->record(status);
        }
        return status;
    }
};

}  // namespace
}  // namespace gala

void gala_options_set_checked_file_system(rocksdb_options_t *options) {
    // Never destroyed, because background threads may use it while the process exits.
    static Env *const environment = NewCompositeEnv(std::make_shared<gala::CheckedFileSystem>()).release();
    gala::unwrap<Options>(options).env = environment;
}

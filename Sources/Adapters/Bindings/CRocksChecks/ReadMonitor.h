#pragma once

#include <rocksdb/file_system.h>

namespace gala {

/// Keeps the first failure among the table reads of one iterator. RocksDB reads on the thread that moves the iterator,
/// so the file system finds the monitor in a thread-local variable.
class ReadMonitor {
public:
    /// The monitor of the iterator that this thread is creating or moving, if any.
    static ReadMonitor *current() { return current_; }

    template <typename Operation>
    void observe(Operation operation) {
        current_ = this;
        operation();
        current_ = nullptr;
    }

    const rocksdb::Status &status() const { return status_; }

    void record(const rocksdb::Status &status) {
        if (status_.ok() && !status.ok()) status_ = status;
    }

    /// RocksDB opens a table on first use, and may reject it for reasons that the file system cannot see. It then closes
    /// the file before `endOpening` is called.
    void beginOpening(const rocksdb::FSRandomAccessFile *file) { openingFile_ = file; }

    void endOpening() { openingFile_ = nullptr; }

    bool isOpening(const rocksdb::FSRandomAccessFile *file) const { return openingFile_ == file; }

private:
    static inline thread_local ReadMonitor *current_ = nullptr;
    rocksdb::Status status_;
    const rocksdb::FSRandomAccessFile *openingFile_ = nullptr;
};

}  // namespace gala

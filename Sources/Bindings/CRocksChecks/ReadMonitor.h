#pragma once

#include <rocksdb/status.h>

#include <string>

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
        failUnfinishedOpen();
    }

    const rocksdb::Status &status() const { return status_; }

    void record(const rocksdb::Status &status) {
        if (status_.ok() && !status.ok()) status_ = status;
    }

    /// RocksDB opens a table on first use, and may reject it for reasons that the file system cannot see. An open
    /// therefore counts as failed unless `didOpenTable` follows.
    void willOpenTable(const std::string &path) {
        failUnfinishedOpen();
        openingPath_ = path;
    }

    void didOpenTable() { openingPath_.clear(); }

    bool isOpeningTable() const { return !openingPath_.empty(); }

private:
    void failUnfinishedOpen() {
        if (isOpeningTable()) record(rocksdb::Status::Corruption("invalid table metadata in " + openingPath_));
    }

    static inline thread_local ReadMonitor *current_ = nullptr;
    rocksdb::Status status_;
    std::string openingPath_;
};

}  // namespace gala

// The merging iterator of RocksDB 7.8.3 drops a level's error at a table boundary and near range tombstones, and goes
// on without that level. It then omits rows, and returns replaced and deleted ones. This wrapper learns of the error
// from the file system instead, before the move returns:
//
//     CheckedIterator ──▶ RocksDB's iterator ──▶ CheckedFileSystem
//            ▲                                          │
//            └─────────────── ReadMonitor ◀─────────────┘
//
// Gala builds with Debian 12's RocksDB. Later versions have the fixes (pull requests 11782 and 11786 of RocksDB), and
// do not need this wrapper. Lookups and compactions do not take the faulty paths.
//
// The wrapper relies on these details of RocksDB: a C handle begins with its C++ object, `ComputeBuiltinChecksum` is
// exported, an iterator reads one block at a time, and a table filter is called after each open. The file system
// verifies each block, so the iterator skips RocksDB's own verification.
//
// Proving each table boundary with a lookup would not suffice: near range tombstones, errors in the middle of a table
// are lost too, and a read that failed once may succeed for the proof. Nor can the engine apply range tombstones
// itself, because iterators do not expose the sequence numbers that decide which rows they cover.

#include <rocksdb/c.h>
#include <rocksdb/iterator.h>
#include <rocksdb/options.h>
#include <rocksdb/version.h>

#include <memory>
#include <utility>

#include "CRocksChecks.h"
#include "ReadMonitor.h"
#include "Unwrap.h"

using namespace rocksdb;

namespace gala {
namespace {

class CheckedIterator final : public Iterator {
public:
    CheckedIterator(std::unique_ptr<Iterator> base, ReadMonitor monitor)
        : base_(std::move(base)), monitor_(std::move(monitor)) {}

    void SeekToFirst() override {
        reposition([&] { base_->SeekToFirst(); });
    }

    void SeekToLast() override {
        reposition([&] { base_->SeekToLast(); });
    }

    void Seek(const Slice &target) override {
        reposition([&] { base_->Seek(target); });
    }

    void SeekForPrev(const Slice &target) override {
        reposition([&] { base_->SeekForPrev(target); });
    }

    void Next() override {
        reposition([&] { base_->Next(); });
    }

    void Prev() override {
        reposition([&] { base_->Prev(); });
    }

    bool Valid() const override { return isValid_; }
    Slice key() const override { return base_->key(); }
    Slice value() const override { return base_->value(); }
    Status status() const override { return monitor_.status().ok() ? base_->status() : monitor_.status(); }

private:
    /// A failure is permanent: RocksDB remembers a failed block or table, and would skip it without another read.
    template <typename Move>
    void reposition(Move move) {
        if (!monitor_.status().ok()) return;
        monitor_.observe(move);
        isValid_ = monitor_.status().ok() && base_->Valid();
    }

    const std::unique_ptr<Iterator> base_;
    ReadMonitor monitor_;
    bool isValid_ = false;
};

/// RocksDB calls this table filter right after it has opened a table, or found it open.
bool acceptOpenedTable(const TableProperties &) {
    if (ReadMonitor *monitor = ReadMonitor::current()) monitor->endOpening();
    return true;
}

}  // namespace
}  // namespace gala

rocksdb_iterator_t *gala_create_checked_iterator(rocksdb_t *database, rocksdb_readoptions_t *options) {
    ReadOptions &reads = gala::unwrap<ReadOptions>(options);
    reads.table_filter = gala::acceptOpenedTable;
    // The file system verifies each block, and withholds a bad one. RocksDB need not repeat that, provided that it
    // ignores this option while it opens a table, as 7.8 is known to.
    if (ROCKSDB_MAJOR == 7 && ROCKSDB_MINOR == 8) reads.verify_checksums = false;
    gala::ReadMonitor monitor;
    rocksdb_iterator_t *handle = nullptr;
    // This already opens the tables of level 0.
    monitor.observe([&] { handle = rocksdb_create_iterator(database, options); });
    Iterator *&iterator = gala::unwrap<Iterator *>(handle);
    iterator = new gala::CheckedIterator(std::unique_ptr<Iterator>(iterator), std::move(monitor));
    return handle;
}

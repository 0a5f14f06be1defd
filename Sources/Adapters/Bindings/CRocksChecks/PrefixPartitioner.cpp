#include <rocksdb/options.h>
#include <rocksdb/sst_partitioner.h>

#include "CRocksChecks.h"
#include "Unwrap.h"

using namespace rocksdb;

namespace gala {
namespace {

/// Unlike RocksDB's own, it has a minimum size, without which each small partition would take several tables a level.
///
/// A table with several prefixes ends as soon as it has that size. Its range spans older rows of the earlier prefixes, so
/// it cannot move down a level without being rewritten, and should hold few rows of a large prefix that follows them.
class PrefixPartitioner : public SstPartitioner {
public:
    PrefixPartitioner(size_t prefixBytes, size_t minTableBytes) : prefixBytes(prefixBytes), minTableBytes(minTableBytes) {}

    const char *Name() const override { return "gala.prefix"; }

    PartitionerResult ShouldPartition(const PartitionerRequest &request) override {
        const Slice &key = *request.current_user_key;
        const Slice prefix(key.data(), std::min(key.size(), prefixBytes));
        if (!request.prev_user_key->starts_with(prefix)) hasPrefixChanged = true;
        if (!hasPrefixChanged || request.current_output_file_size < minTableBytes) return kNotRequired;
        hasPrefixChanged = false;
        return kRequired;
    }

    bool CanDoTrivialMove(const Slice &, const Slice &) override { return true; }

private:
    size_t prefixBytes;
    size_t minTableBytes;
    /// Since the last cut that this partitioner required. Each compaction has its own partitioner.
    bool hasPrefixChanged = false;
};

class PrefixPartitionerFactory : public SstPartitionerFactory {
public:
    explicit PrefixPartitionerFactory(const PrefixPartitioner &prototype) : prototype(prototype) {}

    const char *Name() const override { return prototype.Name(); }

    std::unique_ptr<SstPartitioner> CreatePartitioner(const SstPartitioner::Context &) const override {
        return std::make_unique<PrefixPartitioner>(prototype);
    }

private:
    PrefixPartitioner prototype;
};

}  // namespace
}  // namespace gala

void gala_options_set_table_boundaries(rocksdb_options_t *options, size_t prefix_bytes, size_t min_table_bytes) {
    gala::unwrap<Options>(options).sst_partitioner_factory =
        std::make_shared<gala::PrefixPartitionerFactory>(gala::PrefixPartitioner(prefix_bytes, min_table_bytes));
}

#pragma once

#include <rocksdb/file_system.h>
#include <rocksdb/table.h>

#include <string>

namespace gala {

/// What is needed to check reads from one table file.
struct TableFormat {
    std::string path;
    uint64_t fileBytes = 0;
    rocksdb::ChecksumType checksum = rocksdb::kNoChecksum;

    /// Reads and validates a table's footer, which has no checksum. RocksDB would believe a wrong format version and
    /// misread intact blocks, or allocate memory for a block of any size.
    static rocksdb::IOStatus read(rocksdb::FileSystem &files, const std::string &path, TableFormat &format);

    /// Verifies a block, including its trailer.
    rocksdb::IOStatus verifyBlock(const rocksdb::Slice &block, uint64_t offset) const;

    rocksdb::IOStatus corruption(const std::string &problem, uint64_t offset) const;
};

}  // namespace gala

#pragma once

#include <rocksdb/file_system.h>

#include <memory>
#include <string>

namespace gala {

/// Fails if the calling thread may not wait for the disk.
rocksdb::IOStatus checkDiskAccess();

/// Opens a table for reads that distinguish the page cache from the disk. See `gala_set_cache_only`.
rocksdb::IOStatus openTableFile(const std::string &path, std::unique_ptr<rocksdb::FSRandomAccessFile> *result);

}  // namespace gala

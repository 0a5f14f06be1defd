#pragma once

#include <rocksdb/file_system.h>

#include <memory>
#include <string>

namespace gala {

/// If this thread runs a compaction, makes a new table of it stop that compaction when the disk reaches its reserve.
void limitCompactionOutput(const std::string &path, std::unique_ptr<rocksdb::FSWritableFile> &file);

}  // namespace gala

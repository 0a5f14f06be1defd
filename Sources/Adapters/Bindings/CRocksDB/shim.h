#pragma once

// The stable C API of RocksDB. The C++ headers are not used, because their ABI changes with every version.
#include <rocksdb/c.h>

#pragma once

namespace gala {

/// Returns the C++ object behind a handle of RocksDB's C API. Each handle has it as its first member (db/c.cc).
template <typename Object, typename Handle>
Object &unwrap(Handle *handle) {
    return *reinterpret_cast<Object *>(handle);
}

}  // namespace gala

import CRocksDB

extension Pacer {
    /// Merging costs mostly by the row. At their full size, large values would make a compaction pause most of the time.
    private static func cost(ofValueBytes bytes: Int) -> Int { min(bytes, 2 * rowBytes + bytes / 4) }

    /// Returns a compaction filter that keeps every row and counts it toward the pacer.
    ///
    /// RocksDB's rate limiter is unsuitable: it pauses only when a file buffer is written, and the C API cannot lift
    /// its limit when compactions fall behind.
    func makeCompactionFilter() -> RocksHandle {
        let filter = rocksdb_compactionfilter_create(
            Unmanaged.passRetained(self).toOpaque(),
            { pacer in
                if let pacer { Unmanaged<Pacer>.fromOpaque(pacer).release() }
            },
            { pacer, _, _, keyBytes, _, valueBytes, _, _, _ in
                let keep: UInt8 = 0
                guard let pacer else { return keep }
                let bytes = keyBytes + Pacer.cost(ofValueBytes: valueBytes)
                Unmanaged<Pacer>.fromOpaque(pacer).takeUnretainedValue().count(rows: 1, bytes: bytes)
                return keep
            },
            { _ in
                let name: StaticString = "gala.pacer"
                return UnsafeRawPointer(name.utf8Start).assumingMemoryBound(to: CChar.self)
            }
        )
        return RocksHandle(filter, destroy: rocksdb_compactionfilter_destroy)
    }
}

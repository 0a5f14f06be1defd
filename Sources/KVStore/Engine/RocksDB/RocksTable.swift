import CRocksChecks
import CRocksDB

/// One of a database's SST files. It is not pinned, so a compaction may delete it at any time.
package struct RocksTable: Hashable, Sendable {
    package let path: String
    let level: Int

    /// Reads the file from the disk, and verifies all its blocks.
    ///
    /// - Parameter proceed: Called with the size of each read. It may block. If it returns false, an error is thrown.
    package func verify(proceed: @escaping (Int) -> Bool) throws(EngineError) {
        var proceed = proceed
        try rocks { error in
            withUnsafeMutablePointer(to: &proceed) { context in
                gala_verify_table(
                    path,
                    { context, bytes in context?.assumingMemoryBound(to: ((Int) -> Bool).self).pointee(bytes) == true },
                    context,
                    error
                )
            }
        }
    }
}

extension RocksDatabase {
    var tables: [RocksTable] {
        let files = RocksHandle(rocksdb_livefiles(pointer), destroy: rocksdb_livefiles_destroy)
        return (0..<rocksdb_livefiles_count(files.pointer)).map { index in
            // The name begins with a slash.
            RocksTable(
                path: directory + String(cString: rocksdb_livefiles_name(files.pointer, index)),
                level: Int(rocksdb_livefiles_level(files.pointer, index))
            )
        }
    }
}

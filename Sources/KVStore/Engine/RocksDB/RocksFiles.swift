import CRocksDB

/// The files of a closed RocksDB database. Nothing here changes them.
///
/// Opening a database for writing deletes the tables that its manifest does not name, which destroys data if the
/// manifest is damaged.
package struct RocksFiles {
    private let settings: RocksOptions

    package init(_ settings: RocksOptions) { self.settings = settings }

    /// Returns whether the directory has a database.
    ///
    /// - Throws: ``EngineError/corruption(_:)`` if it has only the tables of one. A new database would delete them.
    func haveDatabase() throws(EngineError) -> Bool {
        let current = "\(settings.directory)/CURRENT"
        if Directory.exists(current) { return true }
        guard Directory.exists(settings.directory),
            try Directory.names(in: settings.directory).contains(where: { $0.hasSuffix(".sst") })
        else { return false }
        throw .corruption("\(current) is missing")
    }

    /// Returns the values in the order of their keys.
    package func values(of keys: [[UInt8]]) throws(EngineError) -> [[UInt8]?] {
        try settings.validate()
        guard try haveDatabase() else { return keys.map { _ in nil } }
        let options = settings.makeHandle(.partitioned)
        let database = RocksHandle(
            try rocks { rocksdb_open_for_read_only(options.pointer, settings.directory, 0, $0) },
            destroy: rocksdb_close
        )
        let reads = RocksHandle(rocksdb_readoptions_create(), destroy: rocksdb_readoptions_destroy)
        var values: [[UInt8]?] = []
        for key in keys {
            var count = 0
            let found = try rocks { message in
                key.withCharacters { rocksdb_get(database.pointer, reads.pointer, $0, $1, &count, message) }
            }
            values.append(found.map { Array(UnsafeRawBufferPointer(start: $0, count: count)) })
            rocksdb_free(found)
        }
        return values
    }
}

import CRocksDB

extension RocksOptions {
    /// With so many files in level 0, compactions make no pauses: halfway from where they begin to where writers wait.
    static let urgentFiles = 14
    /// The same for bytes that wait to be compacted. RocksDB delays writers at 64 GiB.
    static let urgentCompactionBytes = 2 << 30

    /// How a file stores its filter and its index. RocksDB reads both kinds, whatever its options say.
    enum FileLayout {
        /// One block each, which is faster. For files of level 0: these are small, and the two blocks stay in memory.
        case whole
        /// Many small blocks, for files of any size. A look-up that misses the cache reads kilobytes, not megabytes.
        case partitioned
    }

    /// The options as RocksDB wants them.
    func makeHandle(_ layout: FileLayout) -> RocksHandle {
        let options = RocksHandle(rocksdb_options_create(), destroy: rocksdb_options_destroy)
        setLimits(options.pointer)
        setTableFormat(options.pointer, layout)
        setDiagnostics(options.pointer)
        return options
    }

    private func setLimits(_ options: OpaquePointer) {
        rocksdb_options_set_create_if_missing(options, 1)
        rocksdb_options_set_paranoid_checks(options, 1)
        rocksdb_options_set_max_background_jobs(options, Int32(backgroundJobs))
        rocksdb_options_set_max_open_files(options, Int32(openFiles))
        rocksdb_options_set_target_file_size_base(options, UInt64(tableFileBytes))
        rocksdb_options_set_max_bytes_for_level_base(options, 4 * UInt64(tableFileBytes))
        rocksdb_options_set_level_compaction_dynamic_level_bytes(options, 1)
        // A compaction of level 0 also rewrites what the next level has between the same keys, which is nearly all of it. Twice
        // RocksDB's own number halves that. A look-up passes two more filters on average.
        rocksdb_options_set_level0_file_num_compaction_trigger(options, 8)
        // So many files that overlap make reading slow. Here RocksDB would only begin to delay writers, which files do not feel.
        rocksdb_options_set_level0_stop_writes_trigger(options, 20)
        // Hands dirty pages to the disk in small portions, so that the log's fdatasync never waits for a whole table.
        rocksdb_options_set_bytes_per_sync(options, 1 << 20)
    }

    private func setTableFormat(_ options: OpaquePointer, _ layout: FileLayout) {
        rocksdb_options_set_compression(options, Int32(rocksdb_lz4_compression))
        let table = RocksHandle(rocksdb_block_based_options_create(), destroy: rocksdb_block_based_options_destroy)
        let cache = makeCache()
        rocksdb_block_based_options_set_block_cache(table.pointer, cache.pointer)
        rocksdb_block_based_options_set_block_size(table.pointer, blockBytes)
        rocksdb_block_based_options_set_format_version(table.pointer, 5)
        // The table options take over the filter policy, the only object here with that rule.
        rocksdb_block_based_options_set_filter_policy(
            table.pointer,
            rocksdb_filterpolicy_create_bloom_full(Double(bloomBitsPerKey))
        )
        // Indexes and filters count against the cache, or memory would grow with the data.
        rocksdb_block_based_options_set_cache_index_and_filter_blocks(table.pointer, 1)
        rocksdb_block_based_options_set_cache_index_and_filter_blocks_with_high_priority(table.pointer, 1)
        rocksdb_block_based_options_set_pin_l0_filter_and_index_blocks_in_cache(table.pointer, 1)
        if layout == .partitioned {
            let twoLevels = Int32(rocksdb_block_based_table_index_type_two_level_index_search)
            rocksdb_block_based_options_set_index_type(table.pointer, twoLevels)
            rocksdb_block_based_options_set_partition_filters(table.pointer, 1)
        }
        rocksdb_options_set_block_based_table_factory(options, table.pointer)
    }

    /// A cache with two shards. A block that is larger than a shard is never kept, and RocksDB's usual 64 shards are too small for
    /// the whole filter of a large file, as the first release wrote it. Few threads read, so they seldom wait for a shard.
    private func makeCache() -> RocksHandle {
        let options = RocksHandle(rocksdb_lru_cache_options_create(), destroy: rocksdb_lru_cache_options_destroy)
        rocksdb_lru_cache_options_set_capacity(options.pointer, blockCacheBytes)
        rocksdb_lru_cache_options_set_num_shard_bits(options.pointer, 1)
        return RocksHandle(rocksdb_cache_create_lru_opts(options.pointer), destroy: rocksdb_cache_destroy)
    }

    private func setDiagnostics(_ options: OpaquePointer) {
        let warnings: Int32 = 2
        rocksdb_options_set_info_log_level(options, warnings)
        rocksdb_options_set_max_log_file_size(options, 4 << 20)
        rocksdb_options_set_keep_log_file_num(options, 4)
        rocksdb_options_set_max_manifest_file_size(options, 64 << 20)
        rocksdb_options_set_stats_dump_period_sec(options, 0)
        rocksdb_options_set_stats_persist_period_sec(options, 0)
    }
}

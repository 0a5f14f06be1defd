import CRocksChecks
import CRocksDB

extension RocksOptions {
    /// The number of level-0 files at which compactions stop being paced: halfway between the compaction trigger and
    /// the write stall.
    static let urgentFiles = 14
    /// The compaction backlog at which compactions stop being paced. RocksDB delays writes at 64 GiB.
    static let urgentCompactionBytes = 2 << 30

    /// How a file stores its filter and its index. RocksDB reads both kinds, whatever its options say.
    enum FileLayout {
        /// One block each, which is faster. For level-0 files, which are small and have both blocks pinned in memory.
        case whole
        /// Many small blocks, for files of any size. A lookup that misses the cache reads kilobytes, not megabytes.
        case partitioned
    }

    /// Converts the options to their RocksDB representation.
    func makeHandle(_ layout: FileLayout) -> RocksHandle {
        let options = RocksHandle(rocksdb_options_create(), destroy: rocksdb_options_destroy)
        gala_options_set_checked_file_system(options.pointer)
        setLimits(options.pointer)
        setTableFormat(options.pointer, layout)
        setDiagnostics(options.pointer)
        return options
    }

    private func setLimits(_ options: OpaquePointer) {
        rocksdb_options_set_paranoid_checks(options, 1)
        rocksdb_options_set_max_background_jobs(options, Int32(backgroundJobs))
        rocksdb_options_set_max_open_files(options, Int32(openFiles))
        rocksdb_options_set_target_file_size_base(options, UInt64(tableFileBytes))
        rocksdb_options_set_max_bytes_for_level_base(options, 4 * UInt64(tableFileBytes))
        // A compaction frees its inputs only at its end, so its size bounds the free space that it needs. The limit is
        // soft, so it is well below what the `DiskBudget` keeps free.
        rocksdb_options_set_max_compaction_bytes(options, 8 * UInt64(tableFileBytes))
        rocksdb_options_set_level_compaction_dynamic_level_bytes(options, 1)
        // A table that reached from the end of one key space into the next would overlap all rows that are appended to
        // the first. They would be rewritten at each level rather than moved.
        gala_options_set_table_boundaries(options, PartitionKeys.prefixBytes, tableFileBytes / 16)
        // A level-0 compaction also rewrites the overlapping part of the next level, which is nearly all of it.
        // Doubling RocksDB's default halves that cost, and a lookup checks two more filters on average.
        rocksdb_options_set_level0_file_num_compaction_trigger(options, 8)
        // This many overlapping files make reads slow. By default RocksDB would only start delaying writes here, which
        // does not slow down ingestion.
        rocksdb_options_set_level0_stop_writes_trigger(options, 20)
        // Write back dirty pages incrementally, so that the log's fdatasync never waits for a whole SST file.
        rocksdb_options_set_bytes_per_sync(options, 1 << 20)
    }

    private func setTableFormat(_ options: OpaquePointer, _ layout: FileLayout) {
        rocksdb_options_set_compression(options, Int32(rocksdb_lz4_compression))
        let table = RocksHandle(rocksdb_block_based_options_create(), destroy: rocksdb_block_based_options_destroy)
        let cache = makeCache()
        rocksdb_block_based_options_set_block_cache(table.pointer, cache.pointer)
        rocksdb_block_based_options_set_block_size(table.pointer, blockBytes)
        rocksdb_block_based_options_set_format_version(table.pointer, GALA_TABLE_FORMAT_VERSION)
        // The table options take ownership of the filter policy. No other object here works that way.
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

    /// Returns a cache with 2 to 64 shards, of at least 64 MiB if it is large enough. A block larger than a shard is
    /// never cached, and the first release wrote unpartitioned filters for large files.
    private func makeCache() -> RocksHandle {
        let options = RocksHandle(rocksdb_lru_cache_options_create(), destroy: rocksdb_lru_cache_options_destroy)
        rocksdb_lru_cache_options_set_capacity(options.pointer, blockCacheBytes)
        let shardBits = (1...6).last { blockCacheBytes >> $0 >= 64 << 20 } ?? 1
        rocksdb_lru_cache_options_set_num_shard_bits(options.pointer, Int32(shardBits))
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

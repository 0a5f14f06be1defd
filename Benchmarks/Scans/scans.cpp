// Compares the processor time of RocksDB's plain iterators with that of the checked ones that the engine uses.
//
// Both read the same tables, which are in the page cache, in alternating rounds. Nothing is done with the rows, so the
// checks' share is larger than in any request. Usage: scans DIRECTORY, in which it creates and destroys databases.

#include <rocksdb/c.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <random>
#include <string>
#include <vector>

#include "CRocksChecks.h"

namespace {

constexpr int dataBytes = 16 << 20;
constexpr int rounds = 15;

struct Workload {
    const char *name;
    bool fillsCache;
    bool isReverse;
    /// Zero for all rows.
    int rowsPerIterator;
};

constexpr Workload workloads[] = {
    {"forward, uncached", false, false, 0},
    {"reverse, uncached", false, true, 0},
    {"forward, cached", true, false, 0},
    {"20 rows, cached", true, false, 20},
};

struct Reader {
    rocksdb_t *database;
    rocksdb_iterator_t *(*makeIterator)(rocksdb_t *, rocksdb_readoptions_t *);
};

rocksdb_iterator_t *makePlainIterator(rocksdb_t *database, rocksdb_readoptions_t *options) {
    return rocksdb_create_iterator(database, options);
}

void exitOn(const char *error) {
    if (!error) return;
    std::fprintf(stderr, "%s\n", error);
    std::exit(1);
}

std::string keyOf(int row) { return "key/" + std::to_string(100'000'000 + row); }

/// The engine's block size, compression and cache size, with smaller tables.
rocksdb_options_t *makeOptions() {
    rocksdb_block_based_table_options_t *table = rocksdb_block_based_options_create();
    rocksdb_block_based_options_set_block_size(table, 8 << 10);
    rocksdb_block_based_options_set_format_version(table, GALA_TABLE_FORMAT_VERSION);
    rocksdb_block_based_options_set_block_cache(table, rocksdb_cache_create_lru(128 << 20));
    rocksdb_options_t *options = rocksdb_options_create();
    rocksdb_options_set_block_based_table_factory(options, table);
    rocksdb_options_set_create_if_missing(options, 1);
    rocksdb_options_set_compression(options, rocksdb_lz4_compression);
    rocksdb_options_set_write_buffer_size(options, dataBytes / 4);
    return options;
}

/// Random values are the worst case: the most bytes to verify, and no time spent on decompression.
void fill(const char *directory, int rows, int valueBytes) {
    char *error = nullptr;
    rocksdb_t *database = rocksdb_open(makeOptions(), directory, &error);
    exitOn(error);
    rocksdb_writeoptions_t *writes = rocksdb_writeoptions_create();
    rocksdb_writeoptions_disable_WAL(writes, 1);
    std::mt19937 random;
    std::string value(valueBytes, 0);
    for (int row = 0; row < rows; row++) {
        const std::string key = keyOf(row);
        for (char &byte : value) byte = static_cast<char>(random());
        rocksdb_put(database, writes, key.data(), key.size(), value.data(), value.size(), &error);
        exitOn(error);
    }
    rocksdb_compact_range(database, nullptr, 0, nullptr, 0);
    rocksdb_close(database);
}

/// Makes the same calls as `RocksIterator`.
void scan(const Reader &reader, const Workload &workload, int first, int count) {
    rocksdb_readoptions_t *options = rocksdb_readoptions_create();
    rocksdb_readoptions_set_fill_cache(options, workload.fillsCache);
    rocksdb_iterator_t *iterator = reader.makeIterator(reader.database, options);
    const auto requireEntry = [&] { exitOn(rocksdb_iter_valid(iterator) ? nullptr : "a row is missing"); };
    const auto step = workload.isReverse ? rocksdb_iter_prev : rocksdb_iter_next;
    const std::string start = keyOf(workload.isReverse ? first + count - 1 : first);
    rocksdb_iter_seek(iterator, start.data(), start.size());
    for (int row = 0; row < count; row++) {
        size_t bytes = 0;
        requireEntry();
        rocksdb_iter_key(iterator, &bytes);
        requireEntry();
        rocksdb_iter_value(iterator, &bytes);
        requireEntry();
        step(iterator);
        rocksdb_iter_valid(iterator);
    }
    rocksdb_iter_destroy(iterator);
    rocksdb_readoptions_destroy(options);
}

double nanosecondsPerRow(const Reader &reader, const Workload &workload, int rows) {
    const int count = workload.rowsPerIterator ? workload.rowsPerIterator : rows;
    const std::clock_t start = std::clock();
    for (int first = 0; first < rows; first += count) scan(reader, workload, first, std::min(count, rows - first));
    return 1e9 * (std::clock() - start) / CLOCKS_PER_SEC / rows;
}

double median(std::vector<double> values) {
    std::sort(values.begin(), values.end());
    return values[values.size() / 2];
}

void compare(const char *directory, int valueBytes) {
    const int rows = dataBytes / valueBytes;
    fill(directory, rows, valueBytes);
    rocksdb_options_t *options = makeOptions();
    gala_options_set_checked_file_system(options);
    char *error = nullptr;
    const Reader plain{rocksdb_open_for_read_only(makeOptions(), directory, 0, &error), makePlainIterator};
    const Reader checked{rocksdb_open_for_read_only(options, directory, 0, &error), gala_create_checked_iterator};
    exitOn(error);
    for (const Workload &workload : workloads) {
        std::vector<double> times, ratios;
        for (int round = 0; round < rounds; round++) {
            times.push_back(nanosecondsPerRow(plain, workload, rows));
            ratios.push_back(nanosecondsPerRow(checked, workload, rows) / times.back());
        }
        std::printf("%11d  %-18s %12.0f %14.2f\n", valueBytes, workload.name, median(times), median(ratios));
    }
    rocksdb_close(plain.database);
    rocksdb_close(checked.database);
    rocksdb_destroy_db(options, directory, &error);
    exitOn(error);
}

}  // namespace

int main(int count, char **arguments) {
    exitOn(count == 2 ? nullptr : "usage: scans DIRECTORY");
    rocksdb_set_perf_level(rocksdb_disable);
    std::puts("value bytes  scan               plain ns/row  checked/plain");
    for (int valueBytes : {100, 1'000, 50'000}) compare(arguments[1], valueBytes);
}

// A preload library that gives files the latency of a network disk: each read that misses the page cache takes 1 ms
// longer. Reads on different threads overlap. The caller evicts the files that should be cold.
//
// Only a delayed read brings pages into the cache. A probe with RWF_NOWAIT starts no read, hints are ignored, and the
// kernel's readahead is replaced: a miss that continues the thread's previous read of a file fetches 256 KiB.
//
// The file named by COLD_DISK_COUNTERS accumulates `struct counters`. Several processes may share it.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#ifndef SYS_cachestat
#define SYS_cachestat 451
#endif

enum { DELAY_NANOSECONDS = 1000000, READ_BYTES = 256 << 10, TRACKED_FILES = 256 };

// Delayed reads. Those on a node's loop also count as random or sequential.
static struct counters {
    _Atomic uint64_t random, sequential, on_loop;
} unshared, *counters = &unshared;

static __thread off_t previous_end[TRACKED_FILES];

__attribute__((constructor)) static void map_counters(void) {
    const char *path = getenv("COLD_DISK_COUNTERS");
    if (!path) return;
    int file = open(path, O_RDWR | O_CREAT, 0644);
    counters = mmap(NULL, sizeof *counters, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (counters == MAP_FAILED || ftruncate(file, sizeof *counters) != 0) {
        perror(path);
        _exit(2);
    }
    close(file);
}

static bool is_resident(int file, off_t offset, size_t count) {
    size_t page = getpagesize();
    uint64_t start = offset / page * page, pages = (offset + count - start + page - 1) / page;
    uint64_t range[2] = {start, pages * page}, statistics[5];
    if (syscall(SYS_cachestat, file, range, statistics, 0) == 0) return statistics[0] >= pages;

    // The slower way, before Linux 6.5.
    void *mapping = mmap(NULL, pages * page, PROT_READ, MAP_SHARED, file, start);
    if (mapping == MAP_FAILED) return true;
    unsigned char flags[pages];
    bool resident = mincore(mapping, pages * page, flags) == 0;
    for (size_t index = 0; resident && index < pages; index++) resident = flags[index] & 1;
    munmap(mapping, pages * page);
    return resident;
}

static bool misses(int file, off_t offset, size_t count) {
    if (count == 0 || offset < 0 || is_resident(file, offset, count)) return false;
    // Pages beyond the end of the file are never resident.
    struct stat status;
    if (syscall(SYS_fstat, file, &status) != 0 || offset >= status.st_size) return false;
    size_t remaining = status.st_size - offset;
    return count <= remaining || !is_resident(file, offset, remaining);
}

// The loop's thread is named `node-1`, and its workers have a suffix.
static bool is_on_loop(void) {
    char name[16] = "";
    prctl(PR_GET_NAME, name);
    return strncmp(name, "node-", 5) == 0 && !strchr(name + 5, '-');
}

// Sleeps before the read, so that no other thread finds the pages early.
static void wait_for_disk(int file, off_t offset, size_t count, bool is_sequential) {
    for (size_t done = 0; done < count; done += READ_BYTES) {
        if (is_sequential || count >= READ_BYTES) {
            counters->sequential++;
        } else {
            counters->random++;
        }
        if (is_on_loop()) counters->on_loop++;
        // A system call, because libfaketime intercepts the function.
        struct timespec delay = {0, DELAY_NANOSECONDS};
        while (syscall(SYS_nanosleep, &delay, &delay) != 0 && errno == EINTR) continue;
    }
    syscall(SYS_fadvise64, file, 0L, 0L, POSIX_FADV_RANDOM);
    if (is_sequential) syscall(SYS_readahead, file, offset, (size_t)READ_BYTES);
}

ssize_t preadv2(int file, const struct iovec *parts, int part_count, off_t offset, int flags) {
    size_t count = 0;
    for (int index = 0; index < part_count; index++) count += parts[index].iov_len;
    off_t *end = &previous_end[(unsigned)file % TRACKED_FILES];
    if (misses(file, offset, count)) {
        if (flags & RWF_NOWAIT) {
            errno = EAGAIN;
            return -1;
        }
        wait_for_disk(file, offset, count, offset > 0 && offset == *end);
    }
    *end = offset + count;
    return syscall(SYS_preadv2, file, parts, part_count, offset, 0L, flags);
}

ssize_t preadv(int file, const struct iovec *parts, int part_count, off_t offset) {
    return preadv2(file, parts, part_count, offset, 0);
}

ssize_t pread(int file, void *buffer, size_t count, off_t offset) {
    return preadv2(file, &(struct iovec){buffer, count}, 1, offset, 0);
}

ssize_t readahead(int file, off64_t offset, size_t count) { return 0; }

int posix_fadvise(int file, off_t offset, off_t count, int advice) {
    if (advice != POSIX_FADV_DONTNEED && advice != POSIX_FADV_RANDOM) return 0;
    return syscall(SYS_fadvise64, file, offset, count, advice) == 0 ? 0 : errno;
}

ssize_t preadv64v2(int, const struct iovec *, int, off64_t, int) __attribute__((alias("preadv2")));
ssize_t preadv64(int, const struct iovec *, int, off64_t) __attribute__((alias("preadv")));
ssize_t pread64(int, void *, size_t, off64_t) __attribute__((alias("pread")));
int posix_fadvise64(int, off64_t, off64_t, int) __attribute__((alias("posix_fadvise")));

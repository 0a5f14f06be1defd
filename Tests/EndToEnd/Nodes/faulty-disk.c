// A preload library that injects the fault named by a file in the working directory:
//
//     fail-sync, stall-sync, slow-sync    syncs fail, hang, or take a second
//     fail-read                           is a link to the file that cannot be read
//     stall-read, slow-read               no table is in the page cache, and its reads hang, or complete 50 times a second
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

int fdatasync(int descriptor) {
    while (access("stall-sync", F_OK) == 0) usleep(10000);
    if (access("slow-sync", F_OK) == 0) sleep(1);
    if (access("fail-sync", F_OK) == 0) {
        errno = EIO;
        return -1;
    }
    return syscall(SYS_fdatasync, descriptor);
}

static int is_unreadable(int descriptor) {
    struct stat faulty, file;
    return stat("fail-read", &faulty) == 0 && fstat(descriptor, &file) == 0 && faulty.st_ino == file.st_ino;
}

static int is_cold(int descriptor) {
    if (access("stall-read", F_OK) != 0 && access("slow-read", F_OK) != 0) return 0;
    char link[32], path[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    ssize_t length = readlink(link, path, sizeof path);
    return length > 4 && memcmp(path + length - 4, ".sst", 4) == 0;
}

static void wait_for_disk(void) {
    static pthread_mutex_t disk = PTHREAD_MUTEX_INITIALIZER;
    while (access("stall-read", F_OK) == 0) usleep(10000);
    pthread_mutex_lock(&disk);
    if (access("slow-read", F_OK) == 0) usleep(20000);
    pthread_mutex_unlock(&disk);
}

// A page that cannot be read is not in the page cache.
ssize_t preadv2(int descriptor, const struct iovec *buffers, int count, off_t offset, int flags) {
    if (is_unreadable(descriptor)) {
        errno = flags & RWF_NOWAIT ? EAGAIN : EIO;
        return -1;
    }
    if (is_cold(descriptor)) {
        if (flags & RWF_NOWAIT) {
            errno = EAGAIN;
            return -1;
        }
        wait_for_disk();
    }
    return syscall(SYS_preadv2, descriptor, buffers, count, offset, 0, flags);
}

ssize_t pread(int descriptor, void *buffer, size_t count, off_t offset) {
    if (is_unreadable(descriptor)) {
        errno = EIO;
        return -1;
    }
    if (is_cold(descriptor)) wait_for_disk();
    return syscall(SYS_pread64, descriptor, buffer, count, offset);
}

ssize_t pread64(int descriptor, void *buffer, size_t count, off64_t offset) {
    return pread(descriptor, buffer, count, offset);
}

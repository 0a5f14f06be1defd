// A preload library that injects the fault named by a file in the working directory:
// `fail-sync`, `stall-sync`, or `fail-read`, which is a link to the file that cannot be read.
#define _GNU_SOURCE
#include <errno.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

int fdatasync(int descriptor) {
    while (access("stall-sync", F_OK) == 0) usleep(10000);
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

// A page that cannot be read is not in the page cache.
ssize_t preadv2(int descriptor, const struct iovec *buffers, int count, off_t offset, int flags) {
    if (is_unreadable(descriptor)) {
        errno = flags & RWF_NOWAIT ? EAGAIN : EIO;
        return -1;
    }
    return syscall(SYS_preadv2, descriptor, buffers, count, offset, 0, flags);
}

ssize_t pread(int descriptor, void *buffer, size_t count, off_t offset) {
    if (is_unreadable(descriptor)) {
        errno = EIO;
        return -1;
    }
    return syscall(SYS_pread64, descriptor, buffer, count, offset);
}

ssize_t pread64(int descriptor, void *buffer, size_t count, off64_t offset) {
    return pread(descriptor, buffer, count, offset);
}

// A preload library that injects the fault named by a file in the working directory:
// `fail-sync`, `stall-sync`, or `fail-read`, which is a link to the file that cannot be read.
#define _GNU_SOURCE
#include <errno.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

int fdatasync(int descriptor) {
    while (access("stall-sync", F_OK) == 0) usleep(10000);
    if (access("fail-sync", F_OK) == 0) {
        errno = EIO;
        return -1;
    }
    return syscall(SYS_fdatasync, descriptor);
}

ssize_t pread(int descriptor, void *buffer, size_t count, off_t offset) {
    struct stat faulty, file;
    if (stat("fail-read", &faulty) == 0 && fstat(descriptor, &file) == 0 && faulty.st_ino == file.st_ino) {
        errno = EIO;
        return -1;
    }
    return syscall(SYS_pread64, descriptor, buffer, count, offset);
}

ssize_t pread64(int descriptor, void *buffer, size_t count, off64_t offset) {
    return pread(descriptor, buffer, count, offset);
}

// A preload library that delays each sync, so that even the migration of little data lasts long enough to be killed.
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <unistd.h>

int fdatasync(int descriptor) {
    usleep(30000);
    return syscall(SYS_fdatasync, descriptor);
}

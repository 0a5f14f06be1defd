// libfaketime shifts the deadline of every timerfd, even on a monotonic clock, and Swift's Task.sleep then never returns.
// Preloaded before it, this passes the call to the kernel unchanged.
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

int timerfd_settime(int timer, int flags, const struct itimerspec *value, struct itimerspec *previous) {
    return (int)syscall(SYS_timerfd_settime, timer, flags, value, previous);
}

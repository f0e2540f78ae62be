/* Preloaded before libfaketime, which leaves the wall-clock deadlines of futex(2) in the faked past. Each timed
 * wait of gRPC would end at once, and its threads would take a whole core. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <linux/futex.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <time.h>

static long long nanoseconds(struct timespec t) {
  return t.tv_sec * 1000000000LL + t.tv_nsec;
}

long syscall(long number, ...) {
  static long (*_Atomic real)(long, ...);
  if (!real)
    real = dlsym(dlopen("libc.so.6", RTLD_LAZY), "syscall");
  long a[6];
  va_list given;
  va_start(given, number);
  for (int i = 0; i < 6; ++i)
    a[i] = va_arg(given, long);
  va_end(given);

  struct timespec faked, now, deadline;
  if (number == SYS_futex && (a[1] & FUTEX_CLOCK_REALTIME) && a[3]) {
    clock_gettime(CLOCK_REALTIME, &faked);
    real(SYS_clock_gettime, CLOCK_REALTIME, &now);
    deadline = *(const struct timespec*)a[3];
    const long long behind = nanoseconds(now) - nanoseconds(faked) + deadline.tv_nsec;
    deadline.tv_sec += behind / 1000000000;
    deadline.tv_nsec = behind % 1000000000;
    a[3] = (long)&deadline;
  }
  return real(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

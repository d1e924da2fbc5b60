// Gives Linux's open(2) the flags O_SHLOCK and O_EXLOCK, as Apple's open(2) page describes them.
// macos.test.ts loads it with LD_PRELOAD.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <sys/file.h>
#include <unistd.h>

enum { O_SHLOCK = 0x10, O_EXLOCK = 0x20 };

int open64(const char *path, int flags, ...) {
  va_list arguments;
  va_start(arguments, flags);
  int mode = flags & O_CREAT ? va_arg(arguments, int) : 0;
  va_end(arguments);
  int descriptor = openat(AT_FDCWD, path, flags & ~(O_SHLOCK | O_EXLOCK), mode);
  if (descriptor < 0 || !(flags & (O_SHLOCK | O_EXLOCK))) return descriptor;
  int operation = (flags & O_EXLOCK ? LOCK_EX : LOCK_SH) | (flags & O_NONBLOCK ? LOCK_NB : 0);
  if (flock(descriptor, operation) == 0) return descriptor;
  int error = errno;
  close(descriptor);
  errno = error;
  return -1;
}

// The system calls that Node lacks, as a Node-API addon (docs/adr/0008-file-locks.md).
// A failure is a negative libuv error number. tools/build-addon.mjs compiles this file.
//
// It includes no header and links no C library. One compiler therefore builds it for every system,
// and one Linux binary loads under both glibc and musl. Only 64-bit systems are supported.
typedef __SIZE_TYPE__ size_t;
typedef void *napi_env, *napi_value, *napi_callback_info;
typedef napi_value (*napi_callback)(napi_env, napi_callback_info);

int napi_get_cb_info(napi_env, napi_callback_info, size_t *, napi_value *, napi_value *, void **);
int napi_get_value_int32(napi_env, napi_value, int *);
int napi_get_buffer_info(napi_env, napi_value, void **, size_t *);
int napi_create_int32(napi_env, int, napi_value *);
int napi_create_function(napi_env, const char *, size_t, napi_callback, void *, napi_value *);
int napi_set_named_property(napi_env, napi_value, const char *, napi_value);
int uv_translate_sys_error(int);

static napi_value argument(napi_env env, napi_callback_info call, int index) {
  size_t count = 2;
  napi_value values[2];
  napi_get_cb_info(env, call, &count, values, 0, 0);
  return values[index];
}

static int int_argument(napi_env env, napi_callback_info call, int index) {
  int value = -1;
  napi_get_value_int32(env, argument(env, call, index), &value);
  return value;
}

static napi_value result(napi_env env, int system_error) {
  napi_value value = 0;
  napi_create_int32(env, uv_translate_sys_error(system_error), &value);
  return value;
}

static void define(napi_env env, napi_value exports, const char *name, napi_callback callback) {
  napi_value function = 0;
  napi_create_function(env, name, (size_t)-1, callback, 0, &function);
  napi_set_named_property(env, exports, name, function);
}

#ifdef _WIN32

enum { LOCKFILE_FAIL_IMMEDIATELY = 1, LOCKFILE_EXCLUSIVE_LOCK = 2, ERROR_ALREADY_EXISTS = 183 };
typedef struct { size_t internal, internal_high; unsigned offset, offset_high; void *event; } OVERLAPPED;

void *uv_get_osfhandle(int);
int LockFileEx(void *, unsigned, unsigned, unsigned, unsigned, OVERLAPPED *);
void *CreateMutexA(void *, int, const char *);
int CloseHandle(void *);
int GetLastError(void);

// lockFile(descriptor, isExclusive) locks the byte at offset 2^64 - 1, as bbolt does (bolt_windows.go).
static napi_value lock_file(napi_env env, napi_callback_info call) {
  void *file = uv_get_osfhandle(int_argument(env, call, 0));
  unsigned mode = int_argument(env, call, 1) ? LOCKFILE_EXCLUSIVE_LOCK : 0;
  OVERLAPPED position = {.offset = ~0u, .offset_high = ~0u};
  int is_locked = LockFileEx(file, mode | LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, &position);
  return result(env, is_locked ? 0 : GetLastError());
}

// createMutex(name) returns a positive handle, unless a mutex of that name exists. `name` ends with a zero.
static napi_value create_mutex(napi_env env, napi_callback_info call) {
  void *name = 0;
  napi_get_buffer_info(env, argument(env, call, 0), &name, 0);
  void *mutex = CreateMutexA(0, 0, name);
  int error = GetLastError();
  if (mutex == 0) return result(env, error);
  if (error == ERROR_ALREADY_EXISTS) {
    CloseHandle(mutex);
    return result(env, error);
  }
  napi_value handle = 0;
  napi_create_int32(env, (int)(size_t)mutex, &handle);
  return handle;
}

static napi_value close_handle(napi_env env, napi_callback_info call) {
  return result(env, CloseHandle((void *)(size_t)int_argument(env, call, 0)) ? 0 : GetLastError());
}

__declspec(dllexport) napi_value napi_register_module_v1(napi_env env, napi_value exports) {
  define(env, exports, "lockFile", lock_file);
  define(env, exports, "createMutex", create_mutex);
  define(env, exports, "closeHandle", close_handle);
  return exports;
}

#else

enum { LOCK_SH = 1, LOCK_EX = 2, LOCK_NB = 4, F_RDLCK = 0, F_OFD_SETLK = 37, F_DUPFD_CLOEXEC = 1030 };
enum { AF_UNIX = 1, SOCK_DGRAM = 2, SOCK_CLOEXEC = 02000000, MSG_DONTWAIT = 0x40 };
enum { RWF_NOWAIT = 8, POSIX_FADV_WILLNEED = 3, EINVAL = 22 };
// Older C libraries have no wrapper for preadv2.
#ifdef __aarch64__
enum { SYS_preadv2 = 286 };
#else
enum { SYS_preadv2 = 327 };
#endif
struct iovec { char *base; size_t length; };
struct flock { short type, whence; long start, length; int pid; };

int *__errno_location(void);
int flock(int, int);
int fcntl(int, int, ...);
int socket(int, int, int);
long sendto(int, const void *, size_t, int, const void *, unsigned);
int close(int);
long syscall(long, ...);
int posix_fadvise(int, long, long, int);
// Only glibc has it. musl gives free memory back by itself.
__attribute__((weak)) int malloc_trim(size_t);
int napi_get_value_int64(napi_env, napi_value, long *);

static int error_of(long status) { return status < 0 ? *__errno_location() : 0; }

// lockFile(descriptor, isExclusive) takes bbolt's lock (bolt_unix.go).
static napi_value lock_file(napi_env env, napi_callback_info call) {
  int mode = int_argument(env, call, 1) ? LOCK_EX : LOCK_SH;
  return result(env, error_of(flock(int_argument(env, call, 0), mode | LOCK_NB)));
}

// lockRecords(descriptor) takes a shared lock of the kind that etcd puts on WAL segments
// (fileutil/lock_linux.go).
static napi_value lock_records(napi_env env, napi_callback_info call) {
  struct flock whole_file = {.type = F_RDLCK};
  return result(env, error_of(fcntl(int_argument(env, call, 0), F_OFD_SETLK, &whole_file)));
}

// sendDatagram(address, message) sends to a Unix socket. `address` holds a struct sockaddr_un.
static napi_value send_datagram(napi_env env, napi_callback_info call) {
  void *address = 0, *message = 0;
  size_t address_size = 0, message_size = 0;
  napi_get_buffer_info(env, argument(env, call, 0), &address, &address_size);
  napi_get_buffer_info(env, argument(env, call, 1), &message, &message_size);
  int sender = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (sender < 0) return result(env, error_of(sender));
  int error = error_of(sendto(sender, message, message_size, MSG_DONTWAIT, address, address_size));
  close(sender);
  return result(env, error);
}

static long long_of(napi_env env, napi_value number) {
  long value = -1;
  napi_get_value_int64(env, number, &value);
  return value;
}

// readCached(descriptor, target, start, length, position) returns how many bytes it read. It fails with
// EAGAIN if the first of them is not in the page cache.
static napi_value read_cached(napi_env env, napi_callback_info call) {
  size_t count = 5, size = 0;
  napi_value values[5], done = 0;
  void *target = 0;
  napi_get_cb_info(env, call, &count, values, 0, 0);
  napi_get_buffer_info(env, values[1], &target, &size);
  size_t start = long_of(env, values[2]), length = long_of(env, values[3]);
  long position = long_of(env, values[4]);
  if (start > size || length > size - start || position < 0) return result(env, EINVAL);
  struct iovec into = {(char *)target + start, length};
  long read = syscall(SYS_preadv2, long_of(env, values[0]), &into, 1L, position, 0L, (long)RWF_NOWAIT);
  if (read < 0) return result(env, error_of(read));
  napi_create_int32(env, (int)read, &done);
  return done;
}

// willNeed(descriptor, position, length) starts to read into the page cache, and does not wait for it.
static napi_value will_need(napi_env env, napi_callback_info call) {
  size_t count = 3;
  napi_value values[3];
  napi_get_cb_info(env, call, &count, values, 0, 0);
  long position = long_of(env, values[1]), length = long_of(env, values[2]);
  return result(env, posix_fadvise(long_of(env, values[0]), position, length, POSIX_FADV_WILLNEED));
}

// duplicate(descriptor) returns another descriptor of the same file.
static napi_value duplicate(napi_env env, napi_callback_info call) {
  napi_value value = 0;
  int copy = fcntl(int_argument(env, call, 0), F_DUPFD_CLOEXEC, 0);
  if (copy < 0) return result(env, error_of(copy));
  napi_create_int32(env, copy, &value);
  return value;
}

// trimMalloc() gives the pages that malloc holds free back to the system.
static napi_value trim_malloc(napi_env env, napi_callback_info call) {
  if (malloc_trim) malloc_trim(0);
  return result(env, 0);
}

napi_value napi_register_module_v1(napi_env env, napi_value exports) {
  define(env, exports, "lockFile", lock_file);
  define(env, exports, "lockRecords", lock_records);
  define(env, exports, "readCached", read_cached);
  define(env, exports, "willNeed", will_need);
  define(env, exports, "duplicate", duplicate);
  define(env, exports, "trimMalloc", trim_malloc);
  define(env, exports, "sendDatagram", send_datagram);
  return exports;
}

#endif

/* A library for LD_PRELOAD that makes one directory slow. It acts on calls for paths that begin with $SLOW_DISK_DIR, from the
 * start of the event loop on:
 *
 * - It appends "THREAD CALL PATH" to $SLOW_DISK_LOG. THREAD is "loop" for the main thread inside ev_run, "exit" for the main
 *   thread after it, and "job" for any other. The start of the loop is logged as "started".
 * - It blocks the call while the file $SLOW_DISK_BLOCK exists and is empty or names the call.
 * - It delays the call by $SLOW_DISK_DELAY_MS.
 *
 * The wrappers are declared with integer arguments, without the system's prototypes, so that one macro covers all of them. */
#include <dlfcn.h>
#include <errno.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <fcntl.h>
#include <time.h>
#include <unistd.h>

#define PATH_BYTES 4096

typedef long call_fn(long, long, long, long, long);

static const char *directory, *log_path, *block_path;
static long delay_ms, process;
static atomic_bool has_started;
static int loop_depth; /* only the main thread uses it */

/* Programs that the process starts are left alone. */
__attribute__((constructor)) static void read_settings(void)
{
	const char *delay = getenv("SLOW_DISK_DELAY_MS");

	directory = getenv("SLOW_DISK_DIR");
	log_path = getenv("SLOW_DISK_LOG");
	block_path = getenv("SLOW_DISK_BLOCK");
	delay_ms = delay ? strtol(delay, NULL, 10) : 0;
	process = getpid();
	unsetenv("LD_PRELOAD");
}

static void sleep_ms(long ms)
{
	struct timespec left = {ms / 1000, ms % 1000 * 1000000};

	while (nanosleep(&left, &left) != 0)
		;
}

static void log_line(const char *thread, const char *call, const char *path)
{
	char line[PATH_BYTES + 64];
	int len = snprintf(line, sizeof(line), "%s %s %.4000s\n", thread, call, path);
	long fd = syscall(SYS_openat, AT_FDCWD, log_path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC,
			  0600);

	syscall(SYS_write, fd, line, len);
	syscall(SYS_close, fd);
}

static bool is_blocked(const char *call)
{
	char names[256] = "";
	long fd = syscall(SYS_openat, AT_FDCWD, block_path, O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return false;
	syscall(SYS_read, fd, names, sizeof(names) - 1);
	syscall(SYS_close, fd);
	return names[0] == '\0' || strstr(names, call);
}

static bool is_active(void)
{
	return has_started && directory && getpid() == process;
}

static void before_path(const char *call, const void *path)
{
	int error = errno;

	if (!is_active() || !path || strncmp(path, directory, strlen(directory)) != 0)
		return;
	log_line(syscall(SYS_gettid) != process ? "job"
		 : loop_depth > 0               ? "loop"
						: "exit",
		 call, path);
	while (is_blocked(call))
		sleep_ms(20);
	sleep_ms(delay_ms);
	errno = error;
}

static void before_fd(const char *call, int fd)
{
	char link[32], path[PATH_BYTES] = "";
	int error = errno;

	if (!is_active())
		return;
	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	syscall(SYS_readlinkat, AT_FDCWD, link, path, sizeof(path) - 1);
	errno = error;
	before_path(call, path);
}

static void before_address(const char *call, const struct sockaddr_un *address)
{
	if (address && address->sun_family == AF_UNIX)
		before_path(call, address->sun_path);
}

static call_fn *original(const char *symbol, call_fn *_Atomic *cache)
{
	if (!*cache) {
		void *found = dlsym(RTLD_NEXT, symbol);
		call_fn *function;

		memcpy((void *)&function, (const void *)&found, sizeof(function));
		*cache = function;
	}
	return *cache;
}

#define WRAP(symbol, before)                                                                       \
	long wrap_##symbol(long a, long b, long c, long d, long e) __asm__(#symbol);               \
	long wrap_##symbol(long a, long b, long c, long d, long e)                                 \
	{                                                                                          \
		static call_fn *_Atomic cache;                                                     \
		before;                                                                            \
		return original(#symbol, &cache)(a, b, c, d, e);                                   \
	}
#define BY_PATH(symbol, call)    WRAP(symbol, before_path(call, (const void *)a))
#define BY_PATH_AT(symbol, call) WRAP(symbol, before_path(call, (const void *)b))
#define BY_FD(symbol, call)      WRAP(symbol, before_fd(call, (int)a))

/* NOLINTBEGIN(performance-no-int-to-ptr) */
/* clang-format off */
BY_PATH(open, "open") BY_PATH(open64, "open") BY_PATH(__open_2, "open") BY_PATH(__open64_2, "open")
BY_PATH_AT(openat, "open") BY_PATH_AT(openat64, "open") BY_PATH(fopen, "open") BY_PATH(fopen64, "open")
BY_PATH(opendir, "opendir") BY_PATH(scandir, "scandir") BY_PATH(scandir64, "scandir")
BY_PATH(stat, "stat") BY_PATH(stat64, "stat") BY_PATH(lstat, "stat") BY_PATH(lstat64, "stat")
BY_PATH(access, "access") BY_PATH(mkdir, "mkdir") BY_PATH(rmdir, "rmdir") BY_PATH(unlink, "unlink")
BY_PATH(rename, "rename") BY_PATH(chmod, "chmod") BY_PATH(chown, "chown")
BY_FD(read, "read") BY_FD(__read_chk, "read") BY_FD(pread, "read") BY_FD(pread64, "read")
BY_FD(__pread_chk, "read") BY_FD(__pread64_chk, "read")
BY_FD(write, "write") BY_FD(pwrite, "write") BY_FD(pwrite64, "write")
BY_FD(fstat, "stat") BY_FD(fstat64, "stat") BY_FD(ftruncate, "truncate") BY_FD(ftruncate64, "truncate")
BY_FD(fsync, "sync") BY_FD(fdatasync, "sync") BY_FD(flock, "flock") BY_FD(close, "close")
WRAP(connect, before_address("connect", (const void *)b))
WRAP(bind, before_address("bind", (const void *)b))
    /* clang-format on */
    /* NOLINTEND(performance-no-int-to-ptr) */

    long ev_run(long loop, long flags);

long ev_run(long loop, long flags)
{
	static call_fn *_Atomic cache;
	long result;

	if (!atomic_exchange(&has_started, true))
		log_line("started", "", "");
	loop_depth++;
	result = original("ev_run", &cache)(loop, flags, 0, 0, 0);
	loop_depth--;
	return result;
}

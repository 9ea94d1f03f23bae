/* A library to preload into a server. It simulates host problems that a test cannot cause.
 * Files in the server's directory enable them:
 *
 *   slow-fsync   each fsync takes that many milliseconds, and a write to the same file waits for it
 *   slow-fork    each fork takes that many milliseconds more
 *   swapped      the server reads this file in place of its /proc/self/stat */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static atomic_int syncing_fd = -1;

static void sleep_as_configured(const char *name)
{
	FILE *file = fopen(name, "r");
	char line[16];

	if (!file)
		return;
	if (fgets(line, sizeof(line), file))
		usleep((useconds_t)strtol(line, NULL, 10) * 1000);
	fclose(file);
}

int fdatasync(int fildes)
{
	syncing_fd = fildes;
	sleep_as_configured("slow-fsync");
	syncing_fd = -1;
	return 0;
}

ssize_t write(int fd, const void *buf, size_t n)
{
	while (fd == syncing_fd)
		usleep(1000);
	return syscall(SYS_write, fd, buf, n);
}

pid_t fork(void)
{
	pid_t (*real_fork)(void) = (pid_t(*)(void))dlsym(RTLD_NEXT, "fork");

	sleep_as_configured("slow-fork");
	syncing_fd = -1;
	return real_fork();
}

int open64(const char *file, int oflag, ...)
{
	va_list more;
	int mode;

	va_start(more, oflag);
	mode = oflag & O_CREAT ? va_arg(more, int) : 0;
	va_end(more);
	if (strcmp(file, "/proc/self/stat") == 0 && access("swapped", R_OK) == 0)
		file = "swapped";
	return openat(AT_FDCWD, file, oflag, mode);
}

int open(const char *file, int oflag, ...) __attribute__((alias("open64")));

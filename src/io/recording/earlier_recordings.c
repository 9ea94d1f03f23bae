#include "io/recording/earlier_recordings.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "io/recording/recording.h"

#define TIME_FORMAT  ".%Y%m%dT%H%M%SZ"
#define TWO_DIGITS   "[0-9][0-9]"
#define SIX_DIGITS   TWO_DIGITS TWO_DIGITS TWO_DIGITS
#define TIME_PATTERN "." TWO_DIGITS SIX_DIGITS "T" SIX_DIGITS "Z"
#define READ_FLAGS   (O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NOFOLLOW | O_NONBLOCK)

/* --- keeping ---------------------------------------------------------------------------------- */

int earlier_recording_keep(const char *path, struct buf *name)
{
	struct stat st;
	struct tm utc;
	char date[32];
	int error = EEXIST;

	if (stat(path, &st) != 0 || st.st_size == 0)
		return 0;
	for (time_t at = st.st_mtime; error == EEXIST && gmtime_r(&at, &utc); at++) {
		strftime(date, sizeof(date), TIME_FORMAT, &utc);
		buf_reset(name);
		buf_addf(name, "%s%s", path, date);
		error = link(path, buf_str(name)) == 0 ? 0 : errno;
	}
	/* Some file systems have no hard links. */
	if (error != 0 && error != EEXIST && access(buf_str(name), F_OK) != 0)
		error = rename(path, buf_str(name)) == 0 ? 0 : errno;
	return error;
}

/* --- the limit -------------------------------------------------------------------------------- */

/* Lists the names that earlier_recording_keep gives, the oldest first. */
static bool find_names(const char *path, glob_t *out)
{
	struct buf pattern = BUF_INIT;

	for (const char *at = path; *at; at++) {
		if (strchr("*?[\\", *at))
			buf_addch(&pattern, '\\');
		buf_addch(&pattern, *at);
	}
	buf_addstr(&pattern, TIME_PATTERN);
	int result = glob(buf_str(&pattern), 0, NULL, out);

	buf_free(&pattern);
	return result == 0;
}

static bool is_recording(int fd)
{
	char head[RECORDING_HEAD_BYTES];
	uint32_t format;

	return pread(fd, head, sizeof(head), 0) == (ssize_t)sizeof(head) &&
	       recording_judge_head(head, sizeof(head), &format) == RECORDING_GOOD;
}

/* Returns the size of a recording of this user that nobody writes, and 0 for any other file. */
static int64_t deletable_bytes(const char *name)
{
	int fd = open(name, READ_FLAGS);
	struct stat st;

	if (fd < 0)
		return 0;
	bool is_ours = fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_uid == geteuid() &&
		       is_recording(fd);
	bool is_written = flock(fd, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;

	close(fd);
	return is_ours && !is_written ? st.st_size : 0;
}

bool earlier_recordings_trim(const char *path, int64_t current_bytes, int64_t max_bytes)
{
	int64_t newer_bytes = current_bytes;
	bool remains = false;
	glob_t names;

	if (!find_names(path, &names))
		return false;
	for (size_t i = names.gl_pathc; i-- > 0;) {
		int64_t bytes = deletable_bytes(names.gl_pathv[i]);
		bool is_surplus = newer_bytes >= max_bytes / 2 && newer_bytes + bytes > max_bytes;

		if (bytes > 0 && (!is_surplus || unlink(names.gl_pathv[i]) != 0))
			remains = true;
		newer_bytes += bytes;
	}
	globfree(&names);
	return remains;
}

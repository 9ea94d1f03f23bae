#include "app/net/password_source.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <termios.h>
#include <unistd.h>

#include "base/argv.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/process.h"
#include "base/process_capture.h"
#include "base/text.h"
#include "base/textfile.h"

#define COMMAND_TIMEOUT_S 30

void password_free(char *password)
{
	mem_wipe_free_str(password);
}

bool password_is_padded(const char *password)
{
	size_t len = strlen(password);

	for (size_t at = 0; at < len; at++) {
		size_t bytes =
		    strchr("\"'\n", password[at]) ? 1 : textfile_space_len(password + at, len - at);

		if (bytes > 0 && (at == 0 || at + bytes == len))
			return true;
	}
	return false;
}

/* True if the first line is complete. UTF-16 is read to the end: its 0x0a may be half a character. */
static bool has_line(const char *line, size_t len)
{
	return !textfile_utf16_name(line, len) && memchr(line, '\n', len) != NULL;
}

/* Reads up to a newline, the end of the file or `size`. Returns the length, or -1 with errno set. */
static ssize_t read_line(int fd, char *line, size_t size)
{
	size_t len = 0;
	while (len < size && !has_line(line, len)) {
		ssize_t n = read(fd, line + len, size - len);
		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return -1;
		if (n == 0)
			break;
		len += (size_t)n;
	}
	return (ssize_t)len;
}

/* Returns a copy of the first line, or NULL with the reason in err. */
static char *first_line(const char *line, size_t len, struct buf *err)
{
	const char *newline = memchr(line, '\n', len);
	size_t end = newline != NULL ? (size_t)(newline - line) : len;
	while (end > 0 && line[end - 1] == '\r')
		end--;
	if (end >= PASSWORD_MAX)
		buf_addf(err, "is longer than %d bytes", PASSWORD_MAX - 1);
	else if (end == 0)
		buf_addstr(err, newline && newline + 1 < line + len ? "starts with a blank line"
								    : "is empty");
	else if (memchr(line, '\0', end) != NULL)
		buf_addstr(err, TEXTFILE_HAS_NUL);
	if (err->len > 0)
		return NULL;
	char *password = mem_alloc(end + 1);
	memcpy(password, line, end);
	return password;
}

/* Decodes the file's encoding first. Spaces belong to the password. */
static char *first_line_of_file(const char *bytes, size_t len, struct buf *err)
{
	struct buf text = BUF_INIT;
	char *password = NULL;
	if (textfile_decode(bytes, len, &text, err))
		password = first_line(text.data, text.len, err);
	mem_wipe_free(text.data, text.cap);
	return password;
}

char *password_from_file(const char *path, struct buf *err)
{
	char line[2 * PASSWORD_MAX + 6]; /* the longest in UTF-16, its mark, CR and LF */
	char name[1024];                 /* for messages: they go to a terminal */
	struct buf why = BUF_INIT;
	struct stat st = {0};
	text_clean(name, sizeof(name), path, strlen(path));
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY);
	if (fd < 0) {
		buf_addf(err, "%s: %s", name, strerror(errno));
		return NULL;
	}
	char *password = NULL;
	ssize_t len = 0;
	/* The permissions of a pipe, as from <(command), are irrelevant. */
	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && !file_is_private(path, &st))
		buf_addstr(&why, "is readable by others: chmod 600");
	else if ((len = read_line(fd, line, sizeof(line))) < 0)
		buf_addstr(&why, strerror(errno));
	else
		password = first_line_of_file(line, (size_t)len, &why);
	close(fd);
	mem_wipe(line, sizeof(line));
	if (password == NULL)
		buf_addf(err, "%s: %s", name, buf_str(&why));
	buf_free(&why);
	return password;
}

char *password_from_command(const char *command, bool shows_errors, struct buf *err)
{
	char line[PASSWORD_MAX + 2], name[1024], *password = NULL;
	struct buf why = BUF_INIT;
	struct argv_list words;

	if (!argv_split(command, &words, err))
		return NULL;
	struct process_capture run = {.argv = words.argv,
				      .timeout_s = COMMAND_TIMEOUT_S,
				      .shows_errors = shows_errors,
				      .output = line,
				      .size = sizeof(line)};
	bool succeeded = process_capture(&run, &why);

	if (succeeded)
		password = first_line(line, run.len, &why);
	text_clean(name, sizeof(name), words.argv[0], strlen(words.argv[0]));
	if (!password)
		buf_addf(err, "%s%s %s", succeeded ? "the output of " : "", name, buf_str(&why));
	mem_wipe(line, sizeof(line));
	argv_free(&words);
	buf_free(&why);
	return password;
}

bool password_command_exists(const char *command, struct buf *err)
{
	char path[4096], name[1024];
	struct argv_list words;

	if (!argv_split(command, &words, err))
		return false;
	text_clean(name, sizeof(name), words.argv[0], strlen(words.argv[0]));
	bool exists = process_find((const char *const *)words.argv, 1, path, sizeof(path));

	if (!exists)
		buf_addf(err, "%s cannot be started: %s", name, strerror(errno));
	argv_free(&words);
	return exists;
}

static volatile sig_atomic_t asking_signal;

static void on_asking_signal(int number)
{
	asking_signal = number;
}

static const int ASKING_SIGNALS[] = {SIGINT, SIGQUIT, SIGTERM, SIGHUP};
#define ASKING_SIGNAL_COUNT (sizeof(ASKING_SIGNALS) / sizeof(ASKING_SIGNALS[0]))

static void set_terminal(int fd, const struct termios *to)
{
	while (tcsetattr(fd, TCSAFLUSH, to) != 0 && errno == EINTR)
		;
}

/* No echo, and ^C and ^\ end the line instead of the program: it would die without restoring. */
static struct termios quiet_terminal(const struct termios *before)
{
	struct termios quiet = *before;
	quiet.c_lflag &= ~(tcflag_t)(ECHO | ISIG);
	quiet.c_lflag |= ECHONL | ICANON;
	quiet.c_cc[VEOL] = before->c_cc[VINTR];
	quiet.c_cc[VEOL2] = before->c_cc[VQUIT];
	return quiet;
}

/* The bytes of a line that ended with Enter; 0 when it ended otherwise. */
static size_t read_answer(int fd, char *line, size_t size)
{
	ssize_t n;
	do
		n = read(fd, line, size);
	while (n < 0 && errno == EINTR && asking_signal == 0);
	return n > 0 && line[n - 1] == '\n' ? (size_t)n : 0;
}

/* Without echo, whatever ends it: the terminal is as before when this returns. */
static size_t ask_on(int fd, const char *question, const struct termios *before, char *line,
		     size_t size)
{
	const struct termios quiet = quiet_terminal(before);
	struct sigaction old[ASKING_SIGNAL_COUNT];
	const struct sigaction action = {.sa_handler = on_asking_signal};
	size_t len = 0;
	asking_signal = 0;
	for (size_t i = 0; i < ASKING_SIGNAL_COUNT; i++)
		sigaction(ASKING_SIGNALS[i], &action, &old[i]);
	set_terminal(fd, &quiet);
	if (write(fd, question, strlen(question)) > 0)
		len = read_answer(fd, line, size);
	if (len == 0)
		(void)!write(fd, "\n", 1);
	set_terminal(fd, before);
	for (size_t i = 0; i < ASKING_SIGNAL_COUNT; i++)
		sigaction(ASKING_SIGNALS[i], &old[i], NULL);
	if (asking_signal != 0)
		raise(asking_signal);
	return len;
}

char *password_from_terminal(const char *question, struct buf *err)
{
	char line[PASSWORD_MAX];
	struct termios before;
	struct buf why = BUF_INIT;
	char *password = NULL;
	int fd = open("/dev/tty", O_RDWR | O_CLOEXEC | O_NOCTTY);
	if (fd < 0 || tcgetattr(fd, &before) != 0) {
		if (fd >= 0)
			close(fd);
		buf_addstr(err, "--askpass: no terminal for the prompt");
		return NULL;
	}
	size_t len = ask_on(fd, question, &before, line, sizeof(line));
	close(fd);
	if (len == 0)
		buf_addstr(err, "--askpass: cancelled");
	else if (len == 1)
		buf_addstr(err, "--askpass: no password was given");
	else if ((password = first_line(line, len, &why)) == NULL)
		buf_addf(err, "--askpass: the password %s", buf_str(&why));
	mem_wipe(line, sizeof(line));
	buf_free(&why);
	return password;
}

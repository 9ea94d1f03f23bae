#include "features/lost_writes/socket_watchdog.h"

#include <fcntl.h>
#include <poll.h>
#include <stdint.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/port.h"
#include "base/process.h"

#define TENTHS_MIN 5
#define TENTHS_MAX 100

/* Standard input has one byte for each deadline, and standard output is the socket. */
static _Noreturn void run_child(void)
{
	struct pollfd parent = {.fd = STDIN_FILENO, .events = POLLIN};
	uint8_t tenths = TENTHS_MAX;

	port_name_process("redoubt-stream");
	while (poll(&parent, 1, tenths * 100) > 0 && read(STDIN_FILENO, &tenths, 1) == 1)
		continue;
	shutdown(STDOUT_FILENO, SHUT_RDWR);
	_exit(0);
}

int socket_watchdog_start(int socket_fd)
{
	int ends[2];

	if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0)
		return -1;
	if (process_fork(ends[0], socket_fd, -1) == 0)
		run_child();
	close(ends[0]);
	fcntl(ends[1], F_SETFD, FD_CLOEXEC);
	fcntl(ends[1], F_SETFL, O_NONBLOCK);
	return ends[1];
}

void socket_watchdog_feed(int watchdog, double seconds)
{
	double wanted = seconds * 10;
	uint8_t tenths = wanted < TENTHS_MIN   ? TENTHS_MIN
			 : wanted < TENTHS_MAX ? (uint8_t)wanted
					       : TENTHS_MAX;

	port_send(watchdog, &tenths, 1);
}

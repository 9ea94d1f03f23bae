#include "base/channel.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#include "base/port.h"

union one_descriptor {
	struct cmsghdr header;
	char bytes[CMSG_SPACE(sizeof(int))];
};

bool channel_open(int *parent_fd, int *child_fd)
{
	int fds[2];

	if (socketpair(AF_UNIX, SOCK_STREAM, 0, fds) != 0)
		return false;
	fcntl(fds[0], F_SETFD, FD_CLOEXEC);
	fcntl(fds[1], F_SETFD, FD_CLOEXEC);
	fcntl(fds[0], F_SETFL, O_NONBLOCK);
	*parent_fd = fds[0];
	*child_fd = fds[1];
	return true;
}

ssize_t channel_send(int fd, const void *data, size_t len, int passed_fd)
{
	struct iovec part = {.iov_base = (void *)data, .iov_len = len};
	union one_descriptor control;
	struct msghdr message = {.msg_iov = &part,
				 .msg_iovlen = 1,
				 .msg_control = &control,
				 .msg_controllen = sizeof(control.bytes)};

	if (passed_fd < 0)
		return port_send(fd, data, len);
	memset(&control, 0, sizeof(control));
	control.header.cmsg_level = SOL_SOCKET;
	control.header.cmsg_type = SCM_RIGHTS;
	control.header.cmsg_len = CMSG_LEN(sizeof(int));
	memcpy(CMSG_DATA(&control.header), &passed_fd, sizeof(int));
	return sendmsg(fd, &message, 0);
}

static ssize_t receive_some(int fd, void *data, size_t len, int *passed_fd)
{
	struct iovec part = {.iov_base = data, .iov_len = len};
	union one_descriptor control;
	struct msghdr message = {.msg_iov = &part,
				 .msg_iovlen = 1,
				 .msg_control = &control,
				 .msg_controllen = sizeof(control.bytes)};
	ssize_t got = recvmsg(fd, &message, 0);

	if (got > 0 && CMSG_FIRSTHDR(&message) && control.header.cmsg_type == SCM_RIGHTS)
		memcpy(passed_fd, CMSG_DATA(&control.header), sizeof(int));
	return got;
}

bool channel_receive(int fd, void *data, size_t len, int timeout_ms, int *passed_fd)
{
	struct pollfd readable = {.fd = fd, .events = POLLIN};

	for (size_t done = 0; done < len;) {
		int ready = poll(&readable, 1, timeout_ms);
		ssize_t got = ready > 0
				  ? receive_some(fd, (char *)data + done, len - done, passed_fd)
				  : ready;

		if (got == 0 || (got < 0 && errno != EINTR))
			return false;
		done += got > 0 ? (size_t)got : 0;
	}
	return true;
}

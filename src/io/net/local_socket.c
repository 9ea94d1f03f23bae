#include "io/net/local_socket.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/port.h"
#include "base/state_dir.h"

#define LISTEN_BACKLOG    8
#define SERVICE_DIRECTORY "/run/redoubt" /* as in contrib/systemd/redoubt.service */

bool local_socket_dir(char *out, size_t size, struct buf *err)
{
	const char *runtime = getenv("XDG_RUNTIME_DIR");
	char state[4000];

	if (runtime && runtime[0] == '/') {
		snprintf(out, size, "%s/redoubt", runtime);
		if (private_dir_make(out, err))
			return true;
		buf_reset(err);
	}
	/* Under sudo, the service's user has none of the service's environment. */
	snprintf(out, size, SERVICE_DIRECTORY);
	if (private_dir_exists(out))
		return true;
	if (state_dir(state, sizeof(state), err)) {
		snprintf(out, size, "%s/run", state);
		if (private_dir_make(out, err))
			return true;
	}
	/* The home directory is read-only or missing. */
	buf_reset(err);
	fallback_dir_path(out, size);
	return private_dir_make(out, err);
}

const char *local_socket_variable(void)
{
	static const char *const names[] = {"XDG_RUNTIME_DIR", "XDG_STATE_HOME", "TMPDIR"};
	struct buf err = BUF_INIT;
	char directory[4096];
	bool has_directory = local_socket_dir(directory, sizeof(directory), &err);

	buf_free(&err);
	if (!has_directory || strcmp(directory, SERVICE_DIRECTORY) == 0)
		return NULL;
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const char *value = getenv(names[i]);
		size_t len = value ? strlen(value) : 0;

		if (len > 0 && strncmp(directory, value, len) == 0 &&
		    strncmp(directory + len, "/redoubt", strlen("/redoubt")) == 0)
			return names[i];
	}
	return NULL;
}

static bool address_of(const char *path, struct sockaddr_un *out)
{
	*out = (struct sockaddr_un){.sun_family = AF_UNIX};
	if (strlen(path) >= sizeof(out->sun_path)) {
		errno = ENAMETOOLONG;
		return false;
	}
	memcpy(out->sun_path, path, strlen(path));
	return true;
}

int local_socket_listen(const char *path, struct buf *err)
{
	struct sockaddr_un addr;
	int fd = address_of(path, &addr) ? port_socket(AF_UNIX) : -1;

	unlink(path);
	if (fd >= 0 && bind(fd, (const struct sockaddr *)&addr, sizeof(addr)) == 0 &&
	    chmod(path, 0600) == 0 && listen(fd, LISTEN_BACKLOG) == 0)
		return fd;
	buf_addf(err, "%s: %s", path, strerror(errno));
	if (fd >= 0)
		close(fd);
	return -1;
}

int local_socket_listen_shared(const char *path, gid_t group, struct buf *err)
{
	int fd = local_socket_listen(path, err);

	if (fd < 0 || (chown(path, (uid_t)-1, group) == 0 && chmod(path, 0660) == 0))
		return fd;
	buf_addf(err, "%s: %s", path, strerror(errno));
	close(fd);
	unlink(path);
	return -1;
}

static int accept_peer(int fd, bool is_shared)
{
	int peer = accept(fd, NULL, NULL);

	if (peer < 0)
		return -1;
	if ((is_shared || port_peer_is_same_user(peer)) && fcntl(peer, F_SETFD, FD_CLOEXEC) == 0 &&
	    fcntl(peer, F_SETFL, O_NONBLOCK) == 0)
		return peer;
	close(peer);
	return -1;
}

int local_socket_accept(int fd)
{
	return accept_peer(fd, false);
}

int local_socket_accept_shared(int fd)
{
	return accept_peer(fd, true);
}

static int connect_peer(const char *path, bool is_shared)
{
	struct sockaddr_un addr;
	int fd = address_of(path, &addr) ? port_socket(AF_UNIX) : -1;

	if (fd < 0)
		return -1;
	if (connect(fd, (const struct sockaddr *)&addr, sizeof(addr)) == 0 &&
	    (is_shared || port_peer_is_same_user(fd)) && fcntl(fd, F_SETFL, 0) == 0)
		return fd;
	close(fd);
	return -1;
}

int local_socket_connect(const char *path)
{
	return connect_peer(path, false);
}

int local_socket_connect_shared(const char *directory, const char *path, uid_t *owner)
{
	struct stat parent, st;

	if (stat(directory, &parent) != 0 || lstat(path, &st) != 0)
		return -1;
	if ((parent.st_mode & (S_IWGRP | S_IWOTH)) || !S_ISSOCK(st.st_mode) ||
	    st.st_uid != parent.st_uid) {
		errno = ENOENT;
		return -1;
	}
	*owner = st.st_uid;
	return connect_peer(path, true);
}

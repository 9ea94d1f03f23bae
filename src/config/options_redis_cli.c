/* The options of redis-cli that name a server: -h, -p and -s. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/mem.h"
#include "base/number.h"
#include "config/options_private.h"

bool options_set_host(struct options *o, const char *value, struct buf *err)
{
	if (o->host)
		buf_addstr(err, "can be given once; list several servers as HOST:PORT");
	else
		o->host = mem_strdup(value);
	return err->len == 0;
}

/* The message does not repeat the value: it may be a password, as for mysql. */
bool options_set_port(struct options *o, const char *value, struct buf *err)
{
	if (o->port != 0)
		buf_addstr(err, "can be given once; list several servers as HOST:PORT");
	else if (!number_parse(value, strlen(value), 1, 65535, &o->port))
		buf_addstr(err, "must be a port from 1 to 65535");
	return err->len == 0;
}

bool options_set_socket(struct options *o, const char *value, struct buf *err)
{
	char directory[4096], *path = file_expand_home(value);
	struct buf uri = BUF_INIT;

	buf_addstr(&uri, "unix://");
	if (path[0] && path[0] != '/' && getcwd(directory, sizeof(directory)))
		buf_addf(&uri, "%s/", directory);
	buf_addstr(&uri, path);
	bool ok = settings_add_target(&o->cli, buf_str(&uri), err);

	buf_free(&uri);
	free(path);
	return ok;
}

bool options_add_host(struct options *o, struct buf *err)
{
	char text[ENDPOINT_TEXT_BYTES];
	uint16_t port = o->port != 0 ? (uint16_t)o->port : DEFAULT_PORT;
	struct buf why = BUF_INIT;
	struct target t;

	if (!o->host && o->port == 0)
		return true;
	if (!o->host && o->cli.target_count > 0)
		buf_addstr(err, "-p: applies only to -h; write other targets as HOST:PORT");
	else if (!target_parse_address(&t, o->host ? o->host : "127.0.0.1", port, &why))
		buf_addf(err, "-h: %s", buf_str(&why));
	else if (o->port != 0 && t.addr.port != port)
		buf_addstr(err, "-p: differs from the port in -h");
	else
		settings_add_target(&o->cli, endpoint_format(&t.addr, text), err);
	buf_free(&why);
	return err->len == 0;
}

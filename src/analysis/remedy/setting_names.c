#include "analysis/remedy/setting_names.h"

#include <ctype.h>
#include <string.h>

#include "base/text.h"

#define SEPARATORS "-_."

static bool is_listed(const char *word, size_t len, const char *const *list)
{
	while (*list && !text_is(word, len, *list))
		list++;
	return *list != NULL;
}

/* config.c has these aliases. A module's setting, which contains a dot, has none. */
static const char *resolve_word(const char *word, size_t len)
{
	static const char *const aliases[][2] = {
	    {"slave", "replica"},  {"slaves", "replicas"},        {"slaveof", "replicaof"},
	    {"primary", "master"}, {"primaryauth", "masterauth"}, {"primaryuser", "masteruser"},
	};

	for (size_t i = 0; i < sizeof(aliases) / sizeof(aliases[0]); i++)
		if (text_is(word, len, aliases[i][0]))
			return aliases[i][1];
	return NULL;
}

char *setting_name_resolve(const char *typed, char *out, size_t size)
{
	bool is_of_module = strchr(typed, '.') != NULL;

	out[0] = '\0';
	while (*typed != '\0') {
		size_t len = strcspn(typed, "-"), start = strlen(out);

		text_append(out, size, "%.*s", (int)len, typed);
		for (char *c = out + start; *c != '\0'; c++)
			*c = (char)tolower((unsigned char)*c);
		const char *resolved = resolve_word(out + start, strlen(out + start));

		if (resolved && !is_of_module)
			text_format(out + start, size - start, "%s", resolved);
		typed += len;
		if (*typed == '-')
			text_append(out, size, "%c", *typed++);
	}
	return out;
}

/* Words rather than whole names, so that the settings of newer servers and of modules match too. */
bool setting_is_per_server(const char *name)
{
	static const char *const addresses[] = {"announce",   "announced", "bind", "port",
						"unixsocket", "replicaof", "zone", NULL};
	static const char *const paths[] = {
	    "dir",     "file",    "path",    "script",         "dbfilename",    "logfile",
	    "pidfile", "aclfile", "cpulist", "appendfilename", "appenddirname", NULL};

	if (strcmp(name, "cluster-replica-no-failover") == 0)
		return true;
	for (size_t len; *(name += strspn(name, SEPARATORS)) != '\0'; name += len) {
		len = strcspn(name, SEPARATORS);
		if (is_listed(name, len, addresses) || is_listed(name, len, paths) ||
		    text_is(name, len, "priority"))
			return true;
	}
	return false;
}

/* Also covers the settings of modules, such as "tls-key-file-pass" or "ldap.bind-passwd". */
bool setting_is_secret(const char *name)
{
	return text_contains(name, "pass") || text_contains(name, "secret") ||
	       text_contains(name, "token") || strcmp(name, "masterauth") == 0;
}

/* sentinel.c:sentinelSetCommand */
bool setting_is_sentinel_option(const char *name)
{
	static const char *const options[] = {"auth-user", "notification-script",
					      "client-reconfig-script",
					      "master-reboot-down-after-period", NULL};

	return is_listed(name, strlen(name), options);
}

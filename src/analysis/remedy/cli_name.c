#include "analysis/remedy/cli_name.h"

static const char *const names[] = {"redis-cli", "valkey-cli"};
static bool is_installed[2];

void cli_name_set_installed(bool has_redis_cli, bool has_valkey_cli)
{
	is_installed[0] = has_redis_cli;
	is_installed[1] = has_valkey_cli;
}

const char *cli_name_for(bool is_valkey)
{
	bool takes_other = !is_installed[is_valkey] && is_installed[!is_valkey];

	return names[takes_other ? !is_valkey : is_valkey];
}

const char *cli_name(void)
{
	return cli_name_for(false);
}

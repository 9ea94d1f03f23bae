#include "analysis/drift/resync_check.h"

#include "base/text.h"
#include "analysis/drift/modules.h"
#include "model/replication/rdb_version.h"

enum resync_obstacle resync_load_obstacle(const struct node *replica, const struct node *master,
					  enum resync_obstacle except,
					  char remedy[static RESYNC_REMEDY_BYTES])
{
	struct module_difference module;
	char version[SERVER_TEXT_BYTES];

	remedy[0] = '\0';
	if (!master)
		return OBSTACLE_NONE;
	if (except != OBSTACLE_VERSION && !rdb_can_load(replica, master)) {
		text_format(remedy, RESYNC_REMEDY_BYTES, "upgrade it to %s",
			    server_version_text(master, version));
		return OBSTACLE_VERSION;
	}
	/* An older module may not know the encoding of a newer one. */
	for (size_t at = 0; modules_next_difference(master, replica, &at, &module);)
		if (except != OBSTACLE_MODULE && module.other_version < module.version) {
			text_format(remedy, RESYNC_REMEDY_BYTES, "%s the module %s",
				    module.other_version == MODULE_ABSENT ? "load" : "upgrade",
				    module.name);
			return OBSTACLE_MODULE;
		}
	if (except != OBSTACLE_DATABASES && server_lacks_database(replica, master)) {
		text_format(remedy, RESYNC_REMEDY_BYTES, "raise %s in its file",
			    server_config_name(server_databases_setting(replica)));
		return OBSTACLE_DATABASES;
	}
	return OBSTACLE_NONE;
}

enum resync_obstacle resync_check(const struct node *replica, const struct node *master,
				  enum resync_obstacle except,
				  char remedy[static RESYNC_REMEDY_BYTES])
{
	enum resync_obstacle obstacle = resync_load_obstacle(replica, master, except, remedy);

	if (obstacle != OBSTACLE_NONE)
		text_append(remedy, RESYNC_REMEDY_BYTES, " before any full resync");
	return obstacle;
}

#include "staged_scan.h"

#include "base/text.h"
#include "features/memkeys/memkeys_private.h"
#include "ui/ui_private.h"

static void add_key(struct census *c, size_t database, const char *text, int64_t bytes,
		    enum ttl_state ttl)
{
	const struct span name = {text, strlen(text)};

	census_add_key(c, database, name,
		       (struct measured_key){.name = name, .bytes = bytes, .ttl = ttl});
}

static void add_keys(struct census *c, int count, int64_t cache_bytes)
{
	char name[64];

	for (int i = 0; i < count; i++) {
		text_format(name, sizeof(name), "cache:recommend:%d", i);
		add_key(c, 0, name, cache_bytes, i % 20 == 0 ? TTL_NONE : TTL_UNREAD);
		text_format(name, sizeof(name), "user:%d:%s", i, i % 4 == 0 ? "cart" : "profile");
		add_key(c, 0, name, 600, i % 5 == 0 ? TTL_SET : TTL_UNREAD);
	}
}

static struct census *census_of(bool is_complete, int64_t cache_bytes)
{
	static const char keyspace[] = "db0:keys=16001,expires=8000\r\ndb3:keys=1,expires=0";
	struct census *c = census_new(0);

	census_add_databases(c, (struct span){keyspace, strlen(keyspace)});
	c->memory = (struct memory_info){.used = 33000000,
					 .limit = 32 << 20,
					 .startup = 880000,
					 .clients = 1200000,
					 .backlog = 1 << 20,
					 .fragmentation = 4300000};
	add_key(c, 1, "queue:notifications:undeliverable", 2500000, TTL_NONE);
	census_end_database(c, 1);
	add_key(c, 0, "raw:\033[2J\377\n", 90000, TTL_NONE);
	add_keys(c, is_complete ? 8000 : 1600, cache_bytes);
	if (is_complete)
		census_end_database(c, 0);
	for (size_t i = 0; i < c->largest_count; i++)
		text_format(c->largest[i].type, sizeof(c->largest[i].type), "%s",
			    i == 0 ? "list" : "string");
	return c;
}

void staged_scan_show(struct ui *ui, bool is_repeated)
{
	const struct model *m = ui->app->model;
	const struct group *g = model_deployment(m, ui_selected(ui).deployment_id)->groups[0];
	struct memkeys *mk = ui->memkeys;

	mk->latest = (struct scan_result){.census = census_of(is_repeated, 2400),
					  .stage = is_repeated ? SCAN_COMPLETE : SCAN_RUNNING,
					  .source = scan_source_choose(m, g),
					  .started_ms = 90000};
	if (is_repeated)
		mk->earlier.census = census_of(true, 2100);
	ui_show(ui, SCREEN_MEMKEYS);
	memkeys_view_reset(ui->views[SCREEN_MEMKEYS], mk);
}

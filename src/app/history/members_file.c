#include "app/history/members_file.h"

#include <jansson.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/file_replace.h"
#include "base/state_dir.h"
#include "base/text.h"
#include "output/output_values.h"

#define FILE_NAME      "/members.json"
#define FILE_FORMAT    1
#define FILE_BYTES_MAX (8 << 20)

/* Returns the object of all targets. Passwords are sent to its addresses, so it must be private. */
static json_t *load_targets(const char *path)
{
	struct buf text = BUF_INIT;
	json_t *root = NULL, *targets;
	struct stat st;

	if (file_read(path, FILE_BYTES_MAX, &text, &st) && st.st_uid == geteuid() &&
	    !(st.st_mode & (S_IWGRP | S_IWOTH)))
		root = json_loadb(buf_str(&text), text.len, 0, NULL);
	targets = json_object_get(root, "targets");
	targets = json_is_object(targets) &&
			  json_integer_value(json_object_get(root, "format")) == FILE_FORMAT
		      ? json_incref(targets)
		      : json_object();
	json_decref(root);
	buf_free(&text);
	return targets;
}

static int64_t seen_ms(const json_t *target)
{
	return json_integer_value(json_object_get(target, "seen_ms"));
}

static bool is_expired(const json_t *target, int64_t wall_ms)
{
	return seen_ms(target) < wall_ms - KNOWN_MEMBERS_MS ||
	       seen_ms(target) > wall_ms + KNOWN_MEMBERS_MS;
}

static bool parse_member(json_t *member, struct known_member *out)
{
	const char *addr, *kind, *id, *run_id;

	if (json_unpack(member, "{ss ss ss ss}", "addr", &addr, "kind", &kind, "id", &id, "run_id",
			&run_id) != 0 ||
	    strlen(id) != ID_BYTES - 1 || !endpoint_parse(&out->addr, addr, 0))
		return false;
	text_clean(out->id, sizeof(out->id), id, strlen(id));
	text_clean(out->run_id, sizeof(out->run_id), run_id, strlen(run_id));
	for (int k = KIND_SENTINEL; k <= KIND_REPLICATION; k++) {
		out->kind = (enum deployment_kind)k;
		if (strcmp(kind, deployment_kind_name(out->kind)) == 0)
			return true;
	}
	return false;
}

void members_file_read(struct known_members *lists, size_t count, int64_t wall_ms)
{
	char path[PATH_MAX];
	json_t *targets;

	if (!state_dir_path(path, sizeof(path)))
		return;
	text_append(path, sizeof(path), FILE_NAME);
	targets = load_targets(path);
	for (struct known_members *l = lists; l < lists + count; l++) {
		const json_t *target = json_object_get(targets, l->key);
		const json_t *members = json_object_get(target, "members");

		l->count = 0;
		l->seen_wall_ms = seen_ms(target);
		for (size_t i = 0; !is_expired(target, wall_ms) && i < KNOWN_MEMBERS_MAX; i++)
			l->count += parse_member(json_array_get(members, i), &l->items[l->count]);
	}
	json_decref(targets);
}

static json_t *target_json(const struct known_members *l)
{
	json_t *members = json_array();
	char addr[ENDPOINT_TEXT_BYTES];

	for (const struct known_member *k = l->items; k < l->items + l->count; k++)
		json_array_append_new(members, json_pack("{ss ss ss ss}", "addr",
							 endpoint_format(&k->addr, addr), "kind",
							 deployment_kind_name(k->kind), "id", k->id,
							 "run_id", k->run_id));
	return json_pack("{sI so}", "seen_ms", (json_int_t)l->seen_wall_ms, "members", members);
}

struct update {
	char path[PATH_MAX];
	const struct known_members *lists;
	size_t count;
	int64_t wall_ms;
};

static int fill(int fd, void *arg)
{
	const struct update *u = arg;
	json_t *old = load_targets(u->path), *targets = json_object();

	for (void *i = json_object_iter(old); i; i = json_object_iter_next(old, i))
		if (!is_expired(json_object_iter_value(i), u->wall_ms))
			json_object_set(targets, json_object_iter_key(i),
					json_object_iter_value(i));
	for (const struct known_members *l = u->lists; l < u->lists + u->count; l++)
		if (l->count > 0)
			json_object_set_new(targets, l->key, target_json(l));
	json_decref(old);
	return value_write(json_pack("{si so}", "format", FILE_FORMAT, "targets", targets), fd);
}

void members_file_write(const struct known_members *lists, size_t count, int64_t wall_ms)
{
	struct update u = {.lists = lists, .count = count, .wall_ms = wall_ms};
	struct buf err = BUF_INIT;

	if (state_dir(u.path, sizeof(u.path), &err)) {
		text_append(u.path, sizeof(u.path), FILE_NAME);
		file_replace(u.path, fill, &u, NULL);
	}
	buf_free(&err);
}

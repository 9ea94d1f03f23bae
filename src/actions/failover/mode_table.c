#include "actions/failover/mode_table.h"

#include "actions/failover/failover.h"
#include "actions/switchover/direct_switchover.h"
#include "actions/switchover/standalone_switchover.h"

#define NAME(text) .name = (text), .key = "Tab: " text, .distant_key = "Tab: " text " (repeat Tab)"

#define SENTINEL   (1u << KIND_SENTINEL)
#define CLUSTER    (1u << KIND_CLUSTER)
#define STANDALONE (1u << KIND_REPLICATION | 1u << KIND_UNKNOWN)

/* --- Sentinel --------------------------------------------------------------------------------- */

/* Runs switchover/sentinel_switchover.h. */
const struct failover_mode mode_sentinel_graceful = {
    .id = FAILOVER_GRACEFUL,
    NAME("graceful"),
    .kinds = SENTINEL,
    .flags = MODE_NEEDS_MASTER,
    .fallback = &mode_sentinel_immediate,
    .prepare = failover_prepare_sentinel_graceful,
    .check_permission = failover_ask_sentinel,
    .follow = failover_follow,
};

/* Needs Sentinels of Valkey 9: they hold an election, and the master hands over. */
const struct failover_mode mode_sentinel_coordinated = {
    .id = FAILOVER_COORDINATED,
    NAME("COORDINATED"),
    .kinds = SENTINEL,
    .flags = MODE_SENTINEL_CHOOSES | MODE_HANDS_OVER,
    .prepare = failover_prepare_sentinel_coordinated,
    .check_permission = failover_ask_sentinel,
    .follow = failover_follow,
};

/* Sends only SENTINEL FAILOVER. */
const struct failover_mode mode_sentinel_immediate = {
    .id = FAILOVER_IMMEDIATE,
    NAME("immediate"),
    .kinds = SENTINEL,
    .flags = MODE_SKIPS_SYNC | MODE_SENTINEL_CHOOSES,
    .prepare = failover_prepare_sentinel_immediate,
    .check_permission = failover_ask_sentinel,
    .follow = failover_follow,
};

/* --- standalone replication ------------------------------------------------------------------- */

/* Pauses writes, and closes the connections of the old master's clients. */
const struct failover_mode mode_standalone_graceful = {
    .id = FAILOVER_GRACEFUL,
    NAME("graceful"),
    .kinds = STANDALONE,
    .flags = MODE_NEEDS_MASTER,
    .fallback = &mode_standalone_handover,
    .prepare = failover_prepare_plain,
    .check_permission = failover_ask_standalone,
    .follow = standalone_switchover_follow,
};

/* For a user who may not pause writes, or disconnect clients. */
const struct failover_mode mode_standalone_handover = {
    .id = FAILOVER_GRACEFUL,
    NAME("graceful"),
    .kinds = STANDALONE,
    .flags = MODE_NEEDS_MASTER | MODE_HANDS_OVER,
    .fallback = &mode_standalone_bare,
    .prepare = failover_prepare_plain,
    .check_permission = failover_ask_standalone,
    .follow = standalone_switchover_follow,
};

/* For a user who may not run FAILOVER either: clients get errors from the old master. */
const struct failover_mode mode_standalone_bare = {
    .id = FAILOVER_GRACEFUL,
    NAME("graceful"),
    .kinds = STANDALONE,
    .flags = MODE_NEEDS_MASTER,
    .prepare = failover_prepare_plain,
    .check_permission = failover_ask_standalone,
    .follow = standalone_switchover_follow,
};

/* For a master whose write pause may never expire. */
const struct failover_mode mode_standalone_no_pause = {
    .id = FAILOVER_GRACEFUL,
    NAME("graceful"),
    .kinds = STANDALONE,
    .flags = MODE_NEEDS_MASTER | MODE_HANDS_OVER,
    .prepare = failover_prepare_plain,
    .check_permission = failover_ask_standalone,
    .follow = standalone_switchover_follow,
};

/* The master is dead, empty or missing. */
const struct failover_mode mode_standalone_immediate = {
    .id = FAILOVER_IMMEDIATE,
    NAME("immediate"),
    .kinds = STANDALONE,
    .flags = MODE_SKIPS_SYNC,
    .prepare = failover_prepare_plain,
    .check_permission = failover_ask_standalone,
    .follow = standalone_switchover_follow,
};

/* --- direct modes ----------------------------------------------------------------------------- */

const struct failover_mode mode_direct = {
    .id = FAILOVER_DIRECT,
    NAME("direct"),
    .kinds = SENTINEL | STANDALONE,
    .flags = MODE_IS_DIRECT | MODE_NEEDS_MASTER,
    .prepare = direct_switchover_plan,
    .check_permission = direct_switchover_permission_check,
    .follow = direct_switchover_follow,
};

const struct failover_mode mode_direct_force = {
    .id = FAILOVER_FORCE,
    NAME("FORCE"),
    .kinds = SENTINEL | STANDALONE,
    .flags = MODE_IS_DIRECT | MODE_NEEDS_MASTER | MODE_SKIPS_SYNC,
    .prepare = direct_switchover_plan,
    .check_permission = direct_switchover_permission_check,
    .follow = direct_switchover_follow,
};

const struct failover_mode mode_direct_takeover = {
    .id = FAILOVER_TAKEOVER,
    NAME("TAKEOVER"),
    .kinds = SENTINEL | STANDALONE,
    .flags = MODE_IS_DIRECT | MODE_SKIPS_SYNC | MODE_DEMOTES_LATER,
    .prepare = direct_switchover_plan,
    .check_permission = direct_switchover_permission_check,
    .follow = direct_switchover_follow,
};

/* --- cluster ---------------------------------------------------------------------------------- */

const struct failover_mode mode_cluster_graceful = {
    .id = FAILOVER_GRACEFUL,
    NAME("graceful"),
    .kinds = CLUSTER,
    .flags = MODE_NEEDS_MASTER,
    .prepare = failover_prepare_cluster,
    .check_permission = failover_ask_cluster,
    .follow = failover_follow,
};

const struct failover_mode mode_cluster_force = {
    .id = FAILOVER_FORCE,
    NAME("FORCE"),
    .kinds = CLUSTER,
    .flags = MODE_SKIPS_SYNC,
    .prepare = failover_prepare_cluster,
    .check_permission = failover_ask_cluster,
    .follow = failover_follow,
};

const struct failover_mode mode_cluster_takeover = {
    .id = FAILOVER_TAKEOVER,
    NAME("TAKEOVER"),
    .kinds = CLUSTER,
    .flags = MODE_SKIPS_SYNC,
    .prepare = failover_prepare_cluster,
    .check_permission = failover_ask_cluster,
    .follow = failover_follow,
};

/* The operator has asked for TAKEOVER although the shard's master works. */
const struct failover_mode mode_cluster_overrule = {
    .id = FAILOVER_TAKEOVER,
    NAME("TAKEOVER"),
    .kinds = CLUSTER,
    .flags = MODE_SKIPS_SYNC,
    .prepare = failover_prepare_cluster,
    .check_permission = failover_ask_cluster,
    .follow = failover_follow,
};

/* --- the table -------------------------------------------------------------------------------- */

/* A mode's main entry precedes its other ones. */
static const struct failover_mode *const table[] = {
    &mode_sentinel_graceful,   &mode_sentinel_coordinated, &mode_sentinel_immediate,
    &mode_standalone_graceful, &mode_standalone_handover,  &mode_standalone_bare,
    &mode_standalone_no_pause, &mode_standalone_immediate, &mode_direct,
    &mode_direct_force,        &mode_direct_takeover,      &mode_cluster_graceful,
    &mode_cluster_force,       &mode_cluster_takeover,     &mode_cluster_overrule,
};

const struct failover_mode *failover_mode_find(enum deployment_kind kind, enum failover_mode_id id)
{
	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++)
		if (table[i]->id == id && failover_mode_fits(table[i], kind))
			return table[i];
	return NULL;
}

bool failover_mode_fits(const struct failover_mode *mode, enum deployment_kind kind)
{
	return mode && (mode->kinds & 1u << kind) != 0;
}

bool failover_mode_has(const struct failover_mode *mode, enum failover_mode_flag flag)
{
	return mode && (mode->flags & flag) != 0;
}

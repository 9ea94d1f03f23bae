#include "io/recording/local_entry.h"

#include "model/model.h"

#define WALL_MAX_MS (INT64_C(1) << 46)

#define TEXT(member)                                                                               \
	{                                                                                          \
		LOCAL_TEXT, offsetof(union local_facts, member), 0                                 \
	}
#define NUMBER(member, max)                                                                        \
	{                                                                                          \
		LOCAL_NUMBER, offsetof(union local_facts, member), max                             \
	}
#define FIELDS(...)                                                                                \
	{                                                                                          \
		true,                                                                              \
		{                                                                                  \
			__VA_ARGS__,                                                               \
			{                                                                          \
				LOCAL_END, 0, 0                                                    \
			}                                                                          \
		}                                                                                  \
	}

/* Changing a released row needs a new RECORDING_FORMAT. */
static const struct {
	bool is_local;
	struct local_field fields[LOCAL_FIELDS_MAX];
} kinds[ASK_COUNT] = {
    [ASK_NOTE] = FIELDS(TEXT(note.subject), TEXT(note.text), TEXT(note.by)),
    [ASK_ACK] = FIELDS(NUMBER(ack.seconds, ACK_SECONDS_MAX), TEXT(ack.by)),
    [ASK_SAVED_ACK] = FIELDS(
	NUMBER(saved_ack.noted_wall_ms, WALL_MAX_MS), NUMBER(saved_ack.until_wall_ms, WALL_MAX_MS),
	NUMBER(saved_ack.health, HEALTH_CRITICAL), TEXT(saved_ack.kind), TEXT(saved_ack.deployment),
	TEXT(saved_ack.subject), TEXT(saved_ack.by)),
    [ASK_ON_ALERT] = FIELDS(NUMBER(on_alert.has_failed, 1), TEXT(on_alert.error)),
    [ASK_WRITE_PAUSE] = FIELDS(TEXT(write_pause.master), NUMBER(write_pause.ms, INT32_MAX)),
    [ASK_ROLL_LINE] = FIELDS(TEXT(roll.line), NUMBER(roll.is_restored, 1)),
    [ASK_UNFINISHED] = FIELDS(NUMBER(unfinished_wall_ms, WALL_MAX_MS)),
    [ASK_REPLICAS] = FIELDS(NUMBER(replicas.count, INT32_MAX), NUMBER(replicas.is_configured, 1)),
    [ASK_STREAM] = FIELDS(NUMBER(stream.is_start, 1), TEXT(stream.reason)),
    [ASK_BACKUP_PAUSE] = FIELDS(NUMBER(is_paused, 1)),
    [ASK_DETACHED] = FIELDS(NUMBER(detached.is_start, 1), TEXT(detached.detail)),
    [ASK_CLI] = FIELDS(NUMBER(cli.is_start, 1), TEXT(cli.client), TEXT(cli.by)),
    [ASK_POLL_LAG] = FIELDS(NUMBER(poll_lag_ms, INT32_MAX)),
    [ASK_LABEL] = FIELDS(TEXT(label.key), TEXT(label.value)),
    [ASK_ADD_TARGET] = FIELDS(TEXT(target.host), NUMBER(target.port, UINT16_MAX)),
    [ASK_DROP_TARGET] = FIELDS({LOCAL_END, 0, 0}),
    [ASK_ANSWER] = FIELDS(NUMBER(answer.kind, ANSWER_LAST), TEXT(answer.by)),
    [ASK_HOST_NAME] = FIELDS(TEXT(host_name)),
    [ASK_RELATION] = FIELDS(NUMBER(relation.kind, ANSWER_SEPARATE),
			    NUMBER(relation.other_id, UINT32_MAX), TEXT(relation.by)),
    [ASK_SAVED_ROLE] =
	FIELDS(NUMBER(saved_role.news, SAVED_ROLE_IS_SHARED), TEXT(saved_role.master),
	       NUMBER(saved_role.has_rewrites, 1), NUMBER(saved_role.rewrites, INT32_MAX)),
};

const struct local_field *local_fields(enum question q)
{
	return (unsigned)q < ASK_COUNT && kinds[q].is_local ? kinds[q].fields : NULL;
}

bool local_facts_are_valid(enum question q, union local_facts facts)
{
	for (const struct local_field *f = kinds[q].fields; f->type != LOCAL_END; f++)
		if (f->type == LOCAL_NUMBER &&
		    (*local_number(&facts, f) < 0 || *local_number(&facts, f) > f->max))
			return false;
	return true;
}

/* The judge accepts true frames, and each of its rules rejects a false one. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "rules.h"
#include "transcript.h"

static const char sentinel[] =
    "0 node-0:6379 role master\n0 node-1:6379 role replica\n0 node-1:6379 link up\n"
    "0 node-1:6379 ip 10.0.0.1\n0 node-0:26379 role sentinel\n0 node-1:26379 role sentinel\n"
    "0 shard-0 writes ok\n20 node-1:6379 lag 74\n30 node-1:6379 lag 0\n"
    /* A crash and return. */
    "40 operator step kill node-0:6379\n40 node-0:6379 role down\n40 shard-0 writes failed\n"
    "72 node-1:6379 role master\n72 node-0:26379 master node-1:6379\n"
    "72 node-1:26379 master node-1:6379\n72 shard-0 writes ok\n"
    "90 operator step start node-0:6379\n90 node-0:6379 role master\n"
    /* The old master accepts writes. */
    "100 shard-0 writes lost\n110 node-0:26379 role down\n";
static const char cluster[] =
    "0 node-0:6379 role master\n0 node-0:6379 slots 8192\n0 shard-0 writes ok\n"
    "0 node-1:6379 role master\n0 node-1:6379 slots 8192\n0 shard-1 writes ok\n"
    "10 node-0:6379 role down\n10 shard-0 writes failed\n23 sampler late 2\n"
    "25 node-1:6379 cluster fail\n";

/* Each text is rejected at one moment, and accepted at another; 0 if there is none. */
static const struct example {
	const char *truth;
	double false_at, true_at;
	const char *violation, *rows;
} examples[] = {
    {sentinel, 25, 10, "false OK", "● OK  Clients can write. redis-node-0 is master."},
    {sentinel, 10, 25, "false WARNING", "WARNING"},
    {sentinel, 10, 1, "false CONNECTING", "CONNECTING"},
    {sentinel, 74.5, 74, "false NO MASTER", "NO MASTER"},
    {sentinel, 10, 95, "false WRONG MASTER", "WRONG MASTER"},
    {cluster, 22.9, 23, "false CLUSTER DOWN", "CLUSTER DOWN"},
    {sentinel, 85, 95, "false TWO MASTERS", "TWO MASTERS"},
    {sentinel, 95, 72, "false SPLIT BRAIN", "SPLIT BRAIN"},
    {sentinel, 10, 50, "false PAUSED", "PAUSED"},
    {sentinel, 10, 71, "no failover", "FAILOVER  The Sentinels are promoting node-1."},
    {sentinel, 10, 50, "all servers answer", "UNKNOWN"},
    {sentinel, 25, 50, "no client is affected", "CRITICAL"},
    {sentinel, 10, 85, "there was no outage", "RECOVERED"},
    {sentinel, 50, 10, "no master accepts writes", "X  Writes are accepted."},
    {sentinel, 42.5, 42, "writes fail", "WARNING  Clients can\nwrite."},
    {cluster, 5, 14, "no write fails", "NO MASTER  Some writes fail (4 s)."},
    {cluster, 20, 30, "not all writes fail", "NO MASTER  Writes fail."},
    {sentinel, 60, 44, "wrong age of the outage", "NO MASTER  Writes fail (4 s)."},
    {sentinel, 80, 0, "wrong length of the outage", "X node-1 replaced node-0 after 9 s."},
    {sentinel, 95, 105, "no write was lost", "DATA LOSS"},
    {sentinel, 95, 105, "no write is being lost", "X writes to node-0 WILL BE LOST"},
    {sentinel, 60, 80, "not a master", "RECOVERED  10.0.0.1 replaced node-0 after 32 s."},
    {sentinel, 85, 50, "not a replica", "X\n\n│node-0:26379 promotes node-1│"},
    {sentinel, 95, 50, "not down", "X node-0 refuses connections."},
    {sentinel, 50, 115, "not down", "DATA LOSS  Sentinel node-0 is down."},
    {sentinel, 95, 85, "it answers", "X\n\n│└─✖ node-0  old master  down 45 s"},
    {sentinel, 95, 85, "no peer calls it down", "X node-1 calls node-0 down"},
    {sentinel, 10, 95, "it was not restarted", "X node-0 was restarted"},
    {sentinel, 10, 85, "it can fail over", "X No automatic failover."},
    {sentinel, 85, 73, "all clients are back", "X 3 of 5 clients are back"},
    {sentinel, 85, 95, "not up", "X\nnode-0 is back."},
    {sentinel, 10, 85, "the link is up", "X\n\nnode-1  replica  link down 7 s"},
    {sentinel, 25, 10, "wrong delay", "X\n\n│● A  1365 slots  node-0  ● node-1  0 s ···· │"},
    {sentinel, 10, 85, "counts an outage", "X\n\n┌ Events  1 outage of 32 s"},
    {sentinel, 115, 10, "no quorum", "X\n\nckquorum ok"},
    {sentinel, 25, 0, "wrong lag", "WARNING  node-1 lags by 5 s."},
    {sentinel, 10, 25, "wrong lag", "WARNING  node-1 lags by at least 5 s."},
    {sentinel, 10, 25, "wrong lag", "X\n\n│◐ node-1  replica  lagging  1 m 10 s  264 kB │"},
    {cluster, 20, 0, "blames a correct client", "X a client ignores the slot map"},
    {sentinel, 50, 0, "unproven cause", "X the port is blocked"},
    {sentinel, 0, 50, "unproven cause", "X a firewall may block the port"},
    {cluster, 20, 0, "a master without slots needs no failover",
     "X 0 slots  NO automatic failover"},
    {sentinel, 50, 72, "the Sentinels agree", "X the Sentinels do not agree"},
    {sentinel, 50, 0, "cut off in mid-sentence", "X cannot reach ports 6379 and…"},
    {sentinel, 10, 25, "an order without a fault", "X\nto do: check the link"},
    {sentinel, 50, 0, "progress as an order", "X\nto do: wait for the failover"},
    {sentinel, 95, 85, "needless start", "X\nto do: start node-0 as a replica"},
    {sentinel, 60, 0, "needless promotion", "X\nto do: promote node-1"},
    {sentinel, 95, 105, "needless backup", "TWO MASTERS\nto do: back up node-0 NOW"},
    {sentinel, 105, 0, "needless backup", "TWO MASTERS\nto do: back up node-1 NOW"},
    {sentinel, 95, 105, "needless stop or demotion", "TWO MASTERS\nto do: stop node-0"},
    {sentinel, 50, 0, "needless repair", "X\nto do: check masterauth"},
    {sentinel, 50, 0, "needless network check", "X\nto do: check the firewall"},
    {sentinel, 10, 0, "no status", ""},
    {sentinel, 41.1, 40.9, "the crash is not shown", "OK  Clients can write."},
    {sentinel, 102.1, 101.9, "the second master is not shown", "RECOVERED"},
    {sentinel, 75, 73, "the new master is not named", "RECOVERED  Clients can write."},
};
#define EXAMPLE_COUNT (sizeof(examples) / sizeof(examples[0]))

/* Whether the judge's findings contain a text. Form feeds separate the frames. */
static bool finds(const char *truth_text, double seconds, const char *frames, const char *text)
{
	char copy[512], empty[] = "", *rest = copy, *rows[JUDGED_ROWS];
	struct buf out = BUF_INIT;
	struct truth truth;
	bool found = truth_parse(&truth, truth_text);
	struct transcript *transcript = transcript_new(&truth);

	text_format(copy, sizeof(copy), "%s", frames);
	while (rest) {
		char *frame = strsep(&rest, "\f");
		for (int y = 0; y < JUDGED_ROWS; y++)
			rows[y] = y > 0 && frame ? strsep(&frame, "\n") : empty;
		transcript_add(transcript, rows, (int64_t)(seconds * 1000));
	}
	transcript_write(transcript, WITH_VIOLATIONS, &out);
	found = found && strstr(buf_str(&out), text);
	buf_free(&out);
	transcript_free(transcript);
	truth_free(&truth);
	return found;
}

static int failures;

static void expect(bool ok, const char *what, const char *subject)
{
	printf("%s - %s: %s\n", ok ? "ok" : "not ok", what, subject);
	failures += !ok;
}

int main(void)
{
	char finding[80];

	for (const struct example *e = examples; e < examples + EXAMPLE_COUNT; e++) {
		text_format(finding, sizeof(finding), "!! %s:", e->violation);
		if (e->false_at > 0)
			expect(finds(e->truth, e->false_at, e->rows, finding), "rejects",
			       e->violation);
		if (e->true_at > 0)
			expect(!finds(e->truth, e->true_at, e->rows, "!!"), "accepts",
			       e->violation);
	}
	for (size_t i = 0; i < rule_count; i++) {
		bool has_example = false;
		for (size_t k = 0; k < EXAMPLE_COUNT; k++)
			has_example |= strcmp(examples[k].violation, rules[i].violation) == 0;
		expect(has_example, "has an example", rules[i].violation);
	}
	/* The line before the crash counts as the first. */
	expect(!finds(sentinel, 50, "a 1 s\fb\fc\fd\fe\ff\fa 1 m 2 s", "!!"), "accepts", "7 lines");
	expect(finds(sentinel, 50, "a node-0\fb\fc\fd\fe\ff\fa node-1", "seven"), "rejects",
	       "8 lines");
	return failures > 0;
}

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
    "25 node-1:6379 cluster fail\n40 operator step kill node-1:6379\n50 operator step CLUSTER "
    "FAILOVER\n";
#define TWO_GROUPS(access)                                                                         \
	"0 node-0:6379 role master\n0 node-0:6380 role master\n0 shard-1 master "                  \
	"node-0:6380\n" REPLICA("node-1", "6379") REPLICA("node-2", "6379") REPLICA("node-1",      \
										    "6380")        \
	    REPLICA("node-2",                                                                      \
		    "6380") "0 node-1:26379 role sentinel\n0 node-1:26379 master-1 node-0:6380\n"  \
			    "0 node-2:26379 role sentinel\n0 node-2:26379 master-1 "               \
			    "node-0:6380\n0 operator access " access "\n"
#define REPLICA(host, port)                                                                        \
	"0 " host ":" port " role replica\n0 " host ":" port " link up\n0 " host ":" port          \
	" master node-0:" port "\n"
static const char day[] = TWO_GROUPS("full")
    /* One master hangs, the other shuts down, and loads without its last writes. */
    "50 node-0:6380 phase silent\n60 operator step stop node-0:6379\n63 node-0:6379 phase silent\n"
    "70 node-0:6379 role down\n70 node-1:6379 link down\n70 node-1:26379 failover yes\n"
    "80 node-1:26379 failover no\n80 node-0:6379 role master\n80 node-0:6379 phase starting\n"
    "90 node-0:6379 phase serving\n90 node-0:6380 phase serving\n90 shard-0 missing 5\n"
    "110 node-1:26379 role down\n130 operator watches no\n140 node-0:6379 target yes\n140 operator "
    "watches anew\n"
    "150 operator step SENTINEL FAILOVER mymaster\n150 settings replicas 1\n";
static const char hung[] = TWO_GROUPS("full") "20 node-1:6379 phase silent\n";
static const char limited[] =
    TWO_GROUPS("peers") "20 node-0:6379 role down\n50 node-0:6379 flagged yes\n";

/* The first character of a text that is no frame. */
#define FACTS  "\1"
#define PLAN   "\2"
#define DIALOG "\3"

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
    {sentinel, 50, 10, "no master accepts writes", "X  Servers accept writes."},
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
    {sentinel, 10, 25, "wrong delay", "X\n\n│◐ node-1  replica  lagging  264 kB  1 m 10 s │"},
    {sentinel, 25, 10, "wrong delay", "X\n\n│● node-1  replica  up  0 s ····  1.2k  40 % │"},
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
    {sentinel, 95, 105, "needless backup",
     "TWO MASTERS\nto do: back up node-0; back up its data files first"},
    {sentinel, 105, 0, "needless backup", "TWO MASTERS\nto do: back up node-1 NOW"},
    {sentinel, 105, 0, "needless stream", "TWO MASTERS\nto do: keep the writes of node-1 NOW"},
    {sentinel, 95, 105, "needless stop or demotion", "TWO MASTERS\nto do: stop node-0"},
    {sentinel, 50, 0, "needless repair", "X\nto do: check masterauth"},
    {sentinel, 50, 0, "needless network check", "X\nto do: check the firewall"},
    {sentinel, 10, 0, "no status", ""},
    {sentinel, 41.1, 40.9, "the crash is not shown", "OK  Clients can write."},
    {sentinel, 102.1, 101.9, "the second master is not shown", "RECOVERED"},
    {sentinel, 75, 73, "the new master is not named", "RECOVERED  Clients can write."},
    {sentinel, 85, 95, "no second master", "X node-0 is a second master"},
    {sentinel, 85, 99, "wrong time with two masters", FACTS "two masters for 9000 ms."},
    {day, 85, 75, "no failover runs", "X They are promoting node-1."},
    {day, 45, 105, "not calm after all has settled", "WARNING"},
    {day, 45, 52, "a new redoubt disagrees", FACTS "writes: true, but for a new redoubt false."},
    {day, 45, 55, "nothing is critical", FACTS "health critical."},
    {day, 105, 155, "nobody requested the failover", FACTS "a manual failover."},
    {day, 75, 55, "all writes fail", "NO MASTER  Some writes fail."},
    {day, 55, 69, "not all writes fail", "NO MASTER  Writes fail (19 s). All 2 masters are down."},
    {day, 85, 105, "the ledger has no loss", FACTS "verdict lost."},
    {day, 105, 30, "the ledger has a loss", FACTS "verdict none."},
    {day, 105, 155, "the verdict could be known", FACTS "verdict unknown."},
    {day, 10, 75, "it can be reached", "X node-0 does not answer"},
    {day, 68, 135, "it does not hang", "X node-0 hangs"},
    {day, 10, 55, "it does not hang", "X node-0:6380 hangs"},
    {day, 95, 85, "it is not loading", "WARNING  node-0 is loading: 58 %, 40 s left."},
    {day, 10, 95, "no resync", "X node-1 is in a full resync"},
    {day, 85, 95, "it accepts no writes", "X node-0 still accepts writes"},
    {day, 10, 0, "no such server", "X Replica ? is down"},
    {day, 85, 0, "an absurd time", "X 1749 d left"},
    {day, 10, 115, "there is a quorum", DIALOG "No quorum: 1 of 3"},
    {day, 115, 10, "no quorum", DIALOG "Quorum reached"},
    {day, 85, 10, "the master does not serve", DIALOG "node-1 node-0 (master) the master is up"},
    {day, 10, 75, "the master serves", DIALOG "node-0 (master) writes resume after the promotion"},
    {day, 10, 75, "no warning of lost writes", DIALOG "node-0 (master) mode [immediate]"},
    {day, 0, 95, "no warning of lost writes",
     DIALOG "node-0 (master) data loss writes since the master's restart mode immediate"},
    {limited, 0, 15, "it answers", "X Host node-0 is down or cut off."},
    {day, 10, 75, "no replica is down", DIALOG "checks replica down"},
    {day, 85, 95, "done, but writes fail", DIALOG "Failover Done: node-0 is master"},
    {day, 10, 95, "interrupts a master that lost nothing", PLAN "stop node-0."},
    {day, 68, 85, "interrupts a clean shutdown", PLAN "conditional stop node-0."},
    {day, 10, 95, "needless backup", PLAN "backup node-1."},
    {day, 95, 155, "needless change of a setting", "X\nto do: lower min-replicas-to-write"},
    {day, 53, 52, "failing writes are not shown", "WARNING  Write status unknown."},
    {day, 0, 55, "failing writes are not shown", "NO MASTER  Some writes fail."},
    {day, 125, 115, "the missing failover is not shown", "WARNING  Sentinel node-1 is down."},
    {day, 0, 125, "the missing failover is not shown", "X Shard B has no automatic failover."},
    {day, 115, 135, "a dead server is not shown", "DATA LOSS\nto do: restore a backup"},
    {day, 115, 0, "a dead server is not shown", "X After a shutdown\nto do: change down-after"},
    {day, 0, 115, "a dead server is not shown", "DATA LOSS\nto do: start Sentinel node-1"},
    {day, 55, 0, "not down", "X node-0:6380 is down"},
    {day, 68, 75, "not down", "X node-0 refuses connections"},
    {day, 10, 55, "progress as an order", "X\nto do: wait, or stop its service"},
    {day, 55, 69, "not all writes fail", "X Writes fail for 5 s."},
    {sentinel, 95, 105, "no write was lost", "DATA LOSS  Not known whether more was lost."},
    {sentinel, 0, 95, "no write was lost", "X Not known whether writes were lost."},
    {sentinel, 0, 10, "wrong delay", "X\n\n│node-1 restarted 3 times in 4 m 5 s │"},
    {sentinel, 75, 0, "not several new masters", "RECOVERED  2 new masters."},
    {sentinel, 115, 95, "wrong final verdict", FACTS "verdict none. the end."},
    {cluster, 55, 45, "wrong final verdict", FACTS "verdict unknown. the end."},
    {limited, 65, 15, "false LIMITED", "LIMITED"},
    {limited, 15, 0, "no effect on clients", "LIMITED  All masters are up."},
    {limited, 0, 15, "no effect on clients", "LIMITED  Write status unknown."},
    {hung, 25, 21, "false OK", "OK  Clients can write."},
    {hung, 25, 21, "a dead server is not shown", "WARNING"},
    {hung, 25, 0, "a dead server is not shown", "redoubt  6/6 nodes\nWARNING"},
    {hung, 0, 25, "a dead server is not shown", "redoubt  5/6 nodes\nWARNING"},
    {hung, 0, 25, "a dead server is not shown", "WARNING\n\n│✖ node-1  replica  no answer 5 s"},
    {hung, 25, 0, "a dead server is not shown", "WARNING\n\n│◐ node-1  replica  link down"},
    {hung, 25, 0, "a dead server is not shown", "WARNING\n\n┌ Events\n│node-1 down"},
    {day, 0, 125, "the missing failover is not shown", "X\n\n│◐ locks  node-0  can't fail over"},
    {sentinel, 0, 75, "the new master is not named", "X\n\n│● node-1  master  up  new master"},
    {sentinel, 10, 75, "not a master", "X\n\n│● locks  node-1 new  1/2  ok  0 s"},
    {day, 0, 125, "the missing failover is not shown", "X\n\n│◐ locks  node-0  0/2  NO  -"},
    {day, 125, 0, "the missing failover is not shown", "X\n\n│◐ locks  node-0  1/2  ok  -"},
    {sentinel, 10, 75, "not a master", "X\n\n│● locks  node-1  promoted  ✖ node-0"},
    {sentinel, 10, 75, "not a master", "X\n\n│● locks  node-1  new master  ✖ node-0"},
    {day, 10, 95, "no write was lost", "X\n\n│✖ locks  node-0  data lost"},
    {sentinel, 10, 0, "a count instead of a fact", "X node-0 is master now (+1)."},
    {sentinel, 50, 0, "a third row", "X\n\nto do: start node-0"},
    {sentinel, 50, 0, "an order without its subject", "X\nto do: give them back"},
    {limited, 15, 26, "not down",
     "X Some writes fail (6 s). node-0 is down, the Sentinels report."},
    {limited, 33, 32, "writes fail", "WARNING  Clients can write."},
    {limited, 65, 45, "failing writes are not shown", "UNKNOWN  node-1 is not reachable."},
};
#define EXAMPLE_COUNT (sizeof(examples) / sizeof(examples[0]))

static char findings[4096]; /* of the last call of finds */

/* Whether the judge's findings contain a text. Form feeds separate the frames. */
static bool finds(const char *truth_text, double seconds, const char *frames, const char *text)
{
	char copy[512], empty[] = "", *rest = copy, *rows[JUDGED_ROWS];
	struct buf out = BUF_INIT;
	struct truth truth;
	bool found = truth_parse(&truth, truth_text);
	struct transcript *transcript = transcript_new(&truth);

	text_format(copy, sizeof(copy), "%s", frames);
	if (*copy > 0 && *copy <= *DIALOG) {
		transcript_add_text(transcript, (enum scope)(IN_FACTS << (*copy - 1)), copy + 1,
				    (int64_t)(seconds * 1000));
		text_format(copy, sizeof(copy), "X");
	}
	while (rest) {
		char *frame = strsep(&rest, "\f");
		rows[0] = strncmp(frame, "redoubt ", 8) == 0 ? strsep(&frame, "\n") : empty;
		for (int y = 1; y < JUDGED_ROWS; y++)
			rows[y] = frame ? strsep(&frame, "\n") : empty;
		transcript_add(transcript, rows, (int64_t)(seconds * 1000));
	}
	transcript_write(transcript, WITH_VIOLATIONS, &out);
	found = found && strstr(buf_str(&out), text);
	text_format(findings, sizeof(findings), "%s", buf_str(&out));
	buf_free(&out);
	transcript_free(transcript);
	truth_free(&truth);
	return found;
}

/* A fragment breaks no rule, except that it may omit these matters if they are not its subject. */
static bool accepts(const char *truth, double seconds, const char *frames, const char *subject)
{
	static const char optional[] = "failing writes are not shown, a dead server is not shown, "
				       "the missing failover is not shown, no effect on clients";
	char name[80];

	if (!finds(truth, seconds, frames, ""))
		return false;
	for (const char *at = findings; (at = strstr(at, "!! ")) != NULL; at++) {
		text_format(name, sizeof(name), "%.*s", (int)strcspn(at + 3, ":"), at + 3);
		if (!strstr(optional, name) || strcmp(name, subject) == 0)
			return false;
	}
	return true;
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
			expect(accepts(e->truth, e->true_at, e->rows, e->violation), "accepts",
			       e->violation);
	}
	for (size_t i = 0; i < rule_count; i++) {
		bool has_example = false;
		for (size_t k = 0; k < EXAMPLE_COUNT; k++)
			has_example |= strcmp(examples[k].violation, rules[i].violation) == 0;
		expect(has_example, "has an example", rules[i].violation);
	}
	/* The line before the crash counts as the first. */
	expect(accepts(sentinel, 50, "a 1 s\fb\fc\fd\fe\ff\fa 1 m 2 s", ""), "accepts", "7 lines");
	expect(finds(sentinel, 50, "a node-0\fb\fc\fd\fe\ff\fa node-1", "seven"), "rejects",
	       "8 lines");
	return failures > 0;
}

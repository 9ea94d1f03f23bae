/* CLUSTER NODES replies for the tests of cluster actions. */
#ifndef TESTS_MEMBERS_H
#define TESTS_MEMBERS_H

#include "actions.h"

#define MASTERS                                                                                    \
	LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460")                                              \
	LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")                                          \
	LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")

/* Applies one node's CLUSTER NODES reply, plus the lines in `more`. NULL flags omit node 7006. */
static inline void report_nodes_with(struct world *w, int port, const char *flags_of_7006,
				     const char *more)
{
	static const char *const ids[] = {CID1, CID2, CID3, CID4, CID5, CID6};
	struct buf text = BUF_INIT;

	for (int other = 7001; other <= 7006; other++) {
		bool master = other < 7004;
		const char *flags = other == 7006 ? flags_of_7006 : "";

		if (!flags)
			continue;
		buf_addf(&text, "%s 127.0.0.1:%d@1%d %s%s%s %s 0 0 %d connected%s\n",
			 ids[other - 7001], other, other, other == port ? "myself," : "",
			 master ? "master" : "slave", flags, master ? "-" : ids[other - 7004],
			 master ? other - 7000 : other - 7003,
			 other == 7001   ? " 0-5460"
			 : other == 7002 ? " 5461-10922"
			 : other == 7003 ? " 10923-16383"
					 : "");
	}
	buf_addf(&text, "%s", more);
	cluster_nodes(w, port, buf_str(&text));
	buf_free(&text);
}

static inline void report_nodes(struct world *w, int port, const char *flags_of_7006)
{
	report_nodes_with(w, port, flags_of_7006, "");
}

static inline void all_report_nodes(struct world *w, const char *flags_of_7006)
{
	for (int port = 7001; port <= 7005; port++)
		report_nodes(w, port, flags_of_7006);
}

#endif

#include "features/maintenance/reboot.h"

#include "base/text.h"

void host_check_reboot(const struct model *m, const struct host *h, int64_t now_ms,
		       struct host_verdict *out)
{
	host_count(m, h, now_ms, &out->counts);
	stop_check_host(m, h->ids, h->count, NULL, now_ms, &out->stop);
	size_t masters = out->counts.masters;
	text_format(out->answer, sizeof(out->answer), "%s", stop_answer_text(out->stop.answer));
	if (out->stop.answer == STOP_LESS_SAFE && out->stop.reasons[0].kind != STOP_OLD_ROLE)
		text_append(out->answer, sizeof(out->answer), " until it is back");
	else if (out->stop.answer == STOP_NO && masters > 0)
		text_append(out->answer, sizeof(out->answer), ": %zu master%s here", masters,
			    masters == 1 ? " runs" : "s run");
}

size_t host_count_ready_nodes(const struct model *m, const struct host *h, char *wait_text,
			      size_t size)
{
	char addr[ENDPOINT_TEXT_BYTES], text[REJOIN_TEXT_BYTES];
	size_t ready = 0;
	wait_text[0] = '\0';
	for (size_t i = 0; i < h->count; i++) {
		const struct node *n = model_node(m, h->ids[i]);
		struct rejoin r;
		if (!n)
			continue;
		rejoin_of(m, n, NULL, &r);
		ready += r.state == REJOIN_READY;
		if (r.state != REJOIN_READY && wait_text[0] == '\0')
			text_format(wait_text, size, "%s %s", endpoint_format(&n->addr, addr),
				    rejoin_text(m, n, NULL, &r, text));
	}
	return ready;
}

/* Fuzzes the server logs, from the bytes to the report. */
#include "config.h"

#include <string.h>

#include "fuzz.h"
#include "features/server_logs/apply_logs.h"
#include "features/server_logs/log_reader.h"
#include "features/server_logs/explain.h"

#define NOW_MS INT64_C(1800000000000)

void fuzz_logs(const uint8_t *data, size_t size)
{
	struct server_logs *logs = server_logs_new();
	struct log_reader *reader = log_reader_new(logs, "fuzz.log", NOW_MS);
	struct buf out = BUF_INIT;
	struct model *m;

	log_reader_add(reader, (const char *)data, size / 2);
	if (size > 0)
		log_reader_add(reader, (const char *)data + size / 2, size - size / 2);
	log_reader_end(reader, &out);
	m = model_from_logs(logs);
	FUZZ_ASSERT(logs->count <= logs->sources[0].recognised);
	for (size_t i = 1; i < logs->count; i++)
		FUZZ_ASSERT(logs->entries[i - 1].at_ms <= logs->entries[i].at_ms);
	output_logs_report(m, logs, &out);
	output_logs_text(m, logs, 40, &out);
	output_logs_json(m, logs, &out);
	FUZZ_ASSERT(!strpbrk(buf_str(&out), "\033\r"));
	buf_free(&out);
	model_free(m);
	server_logs_free(logs);
}

# General utilities that know nothing of Redis.

libbase_a_SOURCES = \
	src/base/address_pattern.c src/base/address_pattern.h \
	src/base/arena.c src/base/arena.h \
	src/base/argv.c src/base/argv.h \
	src/base/background_job.c src/base/background_job.h \
	src/base/buf.c src/base/buf.h \
	src/base/channel.c src/base/channel.h \
	src/base/clock.c src/base/clock.h \
	src/base/cpu_cache.c src/base/cpu_cache.h \
	src/base/endpoint.c src/base/endpoint.h \
	src/base/file.c src/base/file.h \
	src/base/file_replace.c src/base/file_replace.h \
	src/base/hash.h \
	src/base/locale.c src/base/locale.h \
	src/base/host_name.c src/base/host_name.h \
	src/base/loopback.c src/base/loopback.h \
	src/base/hash_table.h \
	src/base/mem.c src/base/mem.h \
	src/base/number.c src/base/number.h \
	src/base/pool.c src/base/pool.h \
	src/base/port.c src/base/port.h \
	src/base/process.c src/base/process.h \
	src/base/process_capture.c src/base/process_capture.h \
	src/base/span.h \
	src/base/state_dir.c src/base/state_dir.h \
	src/base/shell.c src/base/shell.h \
	src/base/short_hosts.c src/base/short_hosts.h \
	src/base/string_map.c src/base/string_map.h \
	src/base/text.c src/base/text.h \
	src/base/textfile.c src/base/textfile.h \
	src/base/thread.c src/base/thread.h \
	src/base/units.c src/base/units.h \
	src/base/user_group.c src/base/user_group.h \
	src/base/wrap.c src/base/wrap.h \
	src/base/writer.c src/base/writer.h

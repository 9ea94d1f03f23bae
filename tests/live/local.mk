# `make check` leaves them out unless TESTS names them. The soak and the torture are run manually.
# Those that take 30 s or more start first, the longest at the front.
LONG_LIVE_TESTS = playbooks acl kubernetes failover switchover_faults same_word probe kubernetes_plugin drain drain_overlap waits actions \
	screen applications compatibility faults kept reconcile partition containers kept_prefetch alerts reshard history \
	days switchover_operator give_back_differential members drill comeback config_files deployments coordinated \
	kept_after_removal migration late kept_limits doctor record plan_actions add_members doctor_rules demo plain scripts switchover agreement nearby \
	promotion stream_budget takeover lifecycle failovers cluster sentinel surges stream_quiet kept_only_clients give_back_proof \
	preflight dashboard moved late_strangers many_masters uncounted load writes one_place watchman \
	examples_scripting switchover_outdated sentinels core_cluster successor roll data starter evidence endpoint proxy reach copies \
	hangup cli rescue fresh_once grafana_tiles client_errors names slow contact bastion gates tls_probe core_crash replay replies long_hosts service_names host_names gate_lists
.PHONY: first-tier check-unit check-core check-idle check-rest check-live check-large
# The first tier leaves out the unit tests that need more than about 3 s of CPU time, and builds only what it runs.
SLOW_UNIT_TESTS = test_addresses test_alerts test_dashboard_run test_drain_run test_every_step test_give_back \
	test_keep_permits test_menu_view test_model_limits test_peers test_plan_states test_recovery test_sides \
	test_switchover_faults
FIRST_TESTS = tests/golden/golden tests/golden/cut_words tests/routines/test_judge `printf '%s\n' $(UNIT_TESTS) | \
	$(AWK) -F/ -v slow=' $(SLOW_UNIT_TESTS) ' '!index(slow, " " $$NF " ") { printf "%s ", $$0 }'`
FIRST_TARGETS = $(FIRST_TESTS) tests/routines/replay tests/tools/judge tests/tools/keyboard
CHECK_FIRST = $(AM_MAKEFLAGS) check check_PROGRAMS="$(FIRST_TARGETS)"
first-tier:
	@$(MAKE) $(CHECK_FIRST) TESTS=
check-unit:
	@$(MAKE) $(CHECK_FIRST) TESTS="tests/routines/some.sh $(FIRST_TESTS)"
check-core:
	@$(MAKE) $(CHECK_FIRST) TEST_SUITE_LOG=core-suite.log TESTS="`cd $(srcdir) && echo tests/live/core_*.sh`"
# The full tier runs `make check` in two parts. These long tests have no deadlines, so they can wait for an idle core.
IDLE_TESTS = $(ROUTINES_TESTS) $(EXHAUSTIVE_TESTS)
check-idle:
	@$(MAKE) $(AM_MAKEFLAGS) check TEST_SUITE_LOG=idle-suite.log TESTS="$(IDLE_TESTS)"
check-rest:
	@$(MAKE) $(AM_MAKEFLAGS) check TESTS="`printf '%s\n' $(TESTS) | \
		$(AWK) -v idle=' $(IDLE_TESTS) ' '!index(idle, " " $$0 " ") { printf "%s ", $$0 }'`"
# The guards test starts 40 dashboards at once, which would starve the other tests; check-core runs it.
check-live:
	@$(MAKE) $(AM_MAKEFLAGS) check TESTS="`cd $(srcdir) && \
		{ printf 'tests/live/%s.sh\n' $(LONG_LIVE_TESTS); ls tests/live/*.sh; } | \
		$(AWK) '!seen[$$0]++ && !/\/(core_guards|lab|lib|rack|soak|torture)\.sh$$/ { printf "%s ", $$0 }'`"
# Watching 1,000 nodes under the sanitizers takes a whole core, and the lab must inject a fault within one round trip.
# So these two run apart from the others.
check-large:
	@$(MAKE) $(AM_MAKEFLAGS) check TESTS="tests/live/lab.sh tests/live/rack.sh"
clean-local:
	rm -f tests/live/*.log tests/live/*.trs

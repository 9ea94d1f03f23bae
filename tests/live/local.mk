# `make check` leaves them out unless TESTS names them. The soak and the torture are run manually.
# Those that take 40 s or more start first, the longest at the front.
LONG_LIVE_TESTS = playbooks acl kubernetes failover switchover_faults drill probe screen same_word actions faults \
	applications kept partition kubernetes_plugin reshard containers doctor failovers plain reconcile kept_prefetch \
	doctor_rules members agreement coordinated migration late config_files scripts deployments sentinel loss_drill promotion \
	alerts kept_limits cluster many_masters comeback history compatibility drain give_back_differential switchover demo \
	switchover_operator nearby takeover record lifecycle stream_budget successor give_back_proof surges kept_known moved \
	preflight evidence uncounted one_place late_strangers stream_quiet dashboard names watchman load roll one_verdict data \
	writes switchover_outdated endpoint sentinels core_cluster give_back proxy reach copies
.PHONY: check-unit check-core check-live check-large
check-unit:
	@$(MAKE) $(AM_MAKEFLAGS) check TESTS="tests/golden/golden $(ROUTINES_TESTS) $(UNIT_TESTS)"
check-core:
	@$(MAKE) $(AM_MAKEFLAGS) check TEST_SUITE_LOG=core-suite.log TESTS="`cd $(srcdir) && echo tests/live/core_*.sh`"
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

# `make check` leaves them out unless TESTS names them. The longest start first; the soak and the torture are run manually.
LONG_LIVE_TESTS = playbooks compatibility config_files acl kubernetes failover doctor actions screen probe applications kept same_word plain failovers reshard \
	switchover_faults record partition doctor_rules containers kept_prefetch deployments members promotion agreement alerts \
	kept_limits reconcile faults comeback drain cluster scripts history sentinel nearby give_back_differential takeover surges successor \
	switchover_operator switchover switchover_outdated starter uncounted writes watchman worse_master \
	bastion moved one_place roll proxy sentinels rescue replay outputs slow terminal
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

#!/bin/sh
# A larger sample of test_every_step than its own. All cases take over three minutes of CPU time, without sanitizers.
OUTAGE_CASES=1/7 exec tests/unit/actions/consent/test_every_step

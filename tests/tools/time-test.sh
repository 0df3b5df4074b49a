#!/usr/bin/env bash
# The target runner of nextest.sh: runs one test, and appends its wall, user and system seconds, binary and name to $TEST_TIMES.
[ "${2:-}" = --exact ] || exec "$@"
TIMEFORMAT="%R %U %S $NEXTEST_BINARY_ID $3"
{ time { "$@"; } 2>&3 3>&-; } 3>&2 2>>"$TEST_TIMES"

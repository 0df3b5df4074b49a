#!/usr/bin/env bash
# The target runner of nextest.sh: runs one test, and appends its wall, user and system seconds, binary and name to $TEST_TIMES.
[ "${2:-}" = --exact ] || exec "$@"
# The test gets these signals too. Waiting for it lets nextest kill a test that ignores them.
trap : INT TERM
TIMEFORMAT="%R %U %S $NEXTEST_BINARY_ID $3"
{ time { "$@"; } 2>&3 3>&-; } 3>&2 2>>"$TEST_TIMES"

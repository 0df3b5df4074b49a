#!/usr/bin/env bash
# Runs a nextest profile, then prints the wall and CPU time of each suite. target/nextest/PROFILE/times.txt has those of each test.
# usage: tests/tools/nextest.sh PROFILE [ARGUMENT]...
set -u
cd "$(dirname "$0")/../.." || exit
target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
export HOLDFAST_BACKUP_SERVERS=$target/backup-servers HOLDFAST_INSTALL_ROOTS=$target/install-roots TEST_TIMES=$target/nextest/$1/times.txt
mkdir -p "$(dirname "$TEST_TIMES")" && : >"$TEST_TIMES" || exit

# Always --workspace: a single package would select other features, and compile its dependencies again.
cargo nextest run --locked --workspace --config 'target.x86_64-unknown-linux-gnu.runner="tests/tools/time-test.sh"' --profile "$@"
status=$?

[ ! -s "$TEST_TIMES" ] || printf '%-24s %6s %14s %8s\n' suite tests 'sum of wall s' 'CPU s'
awk '{ suite = $4; if (suite ~ /^holdfast::/) { suite = $5; sub(/::.*/, "", suite) }
       tests[suite]++; wall[suite] += $1; cpu[suite] += $2 + $3 }
     END { for (suite in tests) printf "%-24s %6d %14.0f %8.0f\n", suite, tests[suite], wall[suite], cpu[suite] }' "$TEST_TIMES" |
  sort -k4,4nr
exit $status

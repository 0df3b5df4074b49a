#!/usr/bin/env bash
# Makes targets in turn, and prints the wall and CPU time of each, again in a table at the end. Stops at the first failure,
# unless --keep-going is given. In A+B, B runs beside A at a lower priority, and its output follows A's.
# usage: tests/tools/stages.sh [--keep-going] TARGET[+TARGET]...
set -u
cd "$(dirname "$0")/../.." || exit
scratch=$(mktemp -d)
touch "$scratch/output" "$scratch/table"

# Also after an interruption.
finish() {
  cat "$scratch/output" <(echo) "$scratch/table"
  printf '==> %-24s %5d s wall\n' total $SECONDS
  rm -r "$scratch"
}
trap finish EXIT

# usage: run_stage TARGET NICENESS
run_stage() (
  echo "==> make $1"
  TIMEFORMAT='%0R %0U %0S' result=ok
  { time nice -n "$2" make --no-print-directory "$1" 2>&3 3>&-; } 3>&2 2>"$scratch/time-$1" || result=FAILED
  read -r wall user system < <(tail -n 1 "$scratch/time-$1")
  printf '==> %-24s %5d s wall %5d s CPU  %s\n' "$1" "$wall" $((user + system)) $result | tee -a "$scratch/table"
  [ $result = ok ]
)

status=0 keep_going=no
[ "${1:-}" != --keep-going ] || { keep_going=yes && shift; }
[ $# != 0 ] || { echo "name at least one target" >&2 && exit 2; }
for stage; do
  if [[ $stage == *+* ]]; then
    # A pipeline and not `&`, whose commands would ignore Ctrl-C.
    run_stage "${stage#*+}" 10 >"$scratch/output" 2>&1 | run_stage "${stage%+*}" 0
    [ "${PIPESTATUS[*]}" = "0 0" ] || status=1
    cat "$scratch/output" && : >"$scratch/output"
  else
    run_stage "$stage" 0 || status=1
  fi
  [ $status = 0 ] || [ $keep_going = yes ] || break
done
exit $status

#!/usr/bin/env bash
# Fuzzes the parsers of outside input, all at once and at low priority. Fails if any target finds a crash, a hang or too much memory.
#
#   tests/fuzz/run.sh [SECONDS [TARGET...]]     600 seconds and all targets by default
#
# Needs `cargo install cargo-fuzz`, a C++ compiler and Python 3. Corpus, log and findings are in target/fuzz/TARGET/.
# To repeat a finding: HOLDFAST_FUZZ=TARGET target/fuzz/build/*/release/parsers FILE
set -euo pipefail
cd "$(dirname "$0")/../.."

seconds=${1:-600}
targets=("${@:2}")
[ ${#targets[@]} -gt 0 ] || targets=(webhooks search pdf spreadsheets frames container mattermost slack calls)
out=$PWD/target/fuzz
memory_mb=512

# Sanitizers need a nightly compiler. cargo-fuzz sets RUSTFLAGS, which replaces the crt-static of .cargo/config.toml.
cargo fuzz build --fuzz-dir tests/fuzz --target-dir "$out/build" --sanitizer none --release --codegen-units 16 parsers
python3 tests/fuzz/seeds.py "$out"

fuzz() {
    # Without a sanitizer libFuzzer does not see single allocations, so the kernel enforces the cap as well.
    ulimit -d $((2 * memory_mb * 1024))
    TMPDIR=$out/$1 HOLDFAST_FUZZ=$1 exec nice -n 19 "$out"/build/*/release/parsers "$out/$1/corpus" -dict="$out/$1/dictionary" \
        -artifact_prefix="$out/$1/" -max_total_time="$seconds" -max_len=32768 -timeout=30 \
        -rss_limit_mb=$memory_mb -malloc_limit_mb=$memory_mb -print_final_stats=1
}

pids=()
for target in "${targets[@]}"; do
    fuzz "$target" >"$out/$target/log" 2>&1 &
    pids+=($!)
done
trap 'kill "${pids[@]}" 2>/dev/null' INT TERM

status=0
for at in "${!targets[@]}"; do
    log=$out/${targets[at]}/log
    result="no findings"
    wait "${pids[at]}" || { status=1; result="FAILED, see $log"; }
    echo "${targets[at]}: $(sed -n 's/^stat::number_of_executed_units: *//p' "$log") executions, $result"
done
exit $status

#!/bin/bash
# shellcheck shell=bash
# Runs a cluster of three nodes on 127.0.0.1 until Ctrl-C, with temporary data.
#
#   demo-cluster.sh PROGRAM [PORT]    uses PORT to PORT+2 for clients, and the next three between the nodes
set -eu

program=$(realpath "$1")
port=${2:-8451}
root=$(mktemp -d "${TMPDIR:-/tmp}/holdfast-demo.XXXXXX")
pids=()

stop() {
  trap '' INT TERM HUP
  for pid in $(jobs -pr); do kill "$pid" 2>/dev/null || true; done
  wait
  rm -rf "$root"
}
trap stop EXIT
trap 'exit 0' INT TERM HUP

on() { "$program" --data "$root/node$1" "${@:2}"; }

configure() {
  mkdir -m 0700 "$root/node$1"
  cat >"$root/node$1/holdfast.toml" <<TOML
[server]
listen = "127.0.0.1:$((port + $1 - 1))"

[tls]
enabled = false

[pair]
listen = "127.0.0.1:$((port + $1 + 2))"
TOML
}

start() {
  "$program" serve --data "$root/node$1" >"$root/node$1.log" 2>&1 &
  pids[$1]=$!
}

# wait_until WHAT COMMAND...: gives up after a minute, or when a node has exited.
wait_until() {
  local deadline=$((SECONDS + 60))
  until "${@:2}" >/dev/null 2>&1; do
    if [ "$SECONDS" -ge "$deadline" ] || ! all_run; then
      echo "The demo failed while waiting until $1:" >&2
      tail -n 5 "$root"/*.log >&2
      exit 1
    fi
    sleep 0.1
  done
}
all_run() { for pid in "${pids[@]}"; do kill -0 "$pid" 2>/dev/null || return 1; done; }
is_active() { on 1 status --json | grep -q '^  "role": "active"'; }
is_protected() { on "$1" cluster status --json | grep -q '"condition": "protected"'; }

echo "Starting three nodes..."
configure 1
start 1
wait_until "node 1 runs" is_active
on 1 cluster create >/dev/null
for node in 2 3; do
  configure "$node"
  invitation=$(on 1 cluster invite --json | sed -n 's/.*"invitation": "\([^"]*\)".*/\1/p')
  on "$node" cluster join --yes --name "node$node" "$invitation" >/dev/null
  start "$node"
done
for node in 1 2 3; do wait_until "the cluster is protected" is_protected "$node"; done

echo
on 1 cluster status
echo
on 1 init --link
cat <<TEXT

Then sign in on any node. To try a failure, use another terminal:

  kill -9 ${pids[1]}    # node 1; node 2 is ${pids[2]}, node 3 is ${pids[3]}
  $program cluster status --data $root/node2
  $program serve --data $root/node1

Ctrl-C stops the nodes that were started here and deletes all data.
TEXT
wait

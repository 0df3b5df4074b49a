#!/bin/sh
# Runs the benchmarks of docs/BENCHMARKS.md at full size.
# usage: tests/tools/bench-all.sh BINARY SECONDS
set -eux
holdfast=$1 seconds=$2

"$holdfast" bench send --no-tls --seconds "$seconds"
"$holdfast" bench send --seconds 60
"$holdfast" bench send --phones 1000 --seconds "$seconds"
"$holdfast" bench send --rate 5000 --seconds "$seconds"
"$holdfast" bench fanout --no-tls --seconds "$seconds"
"$holdfast" bench fanout --no-tls --rate 100000 --seconds "$seconds"
"$holdfast" bench idle --no-tls
"$holdfast" bench idle
"$holdfast" bench history --seconds "$seconds"
"$holdfast" bench restart
"$holdfast" bench years --messages 10000000 --seconds 600
"$holdfast" bench search --messages 10000000
"$holdfast" bench assistants --messages 10000000
"$holdfast" bench abuse
"$holdfast" bench import --seconds "$seconds"
"$holdfast" bench transfer
"$holdfast" bench retention
"$holdfast" bench directory
"$holdfast" bench send --pair yes --seconds "$seconds"
"$holdfast" bench failover --rounds 20
"$holdfast" bench failover --rounds 20 --witness no
"$holdfast" bench failover --rounds 20 --fault switchover
"$holdfast" bench send --cluster 3
"$holdfast" bench failover --cluster 3 --rounds 100
"$holdfast" bench calls --seconds "$seconds"
"$holdfast" bench grow
"$holdfast" bench sites
"$holdfast" bench sites --carrier redis,nats
"$holdfast" bench company --people 10000
"$holdfast" bench company --people 10000 --pair yes
"$holdfast" bench company --people 10000 --cluster 3
"$holdfast" bench backup --seconds "$seconds" --messages 10000000 --file-bytes 10000000000

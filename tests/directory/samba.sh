#!/bin/sh
# Becomes a domain controller of CORP.TEST on the usual ports of 127.0.0.1: for root, in a network namespace of its own.
# Its authority is FOLDER/ca.pem, the password of Administrator is Secret.123.
# usage: samba.sh FOLDER
set -eu
"$(dirname "$0")/certificate.sh" "$1"
cd "$1"
exec >log 2>&1
: >none.conf
/usr/bin/python3 /usr/bin/samba-tool domain provision -s none.conf --targetdir="$PWD" --realm=CORP.TEST --domain=CORP --server-role=dc \
  --dns-backend=SAMBA_INTERNAL --adminpass=Secret.123 --host-name=dc1 --host-ip=127.0.0.1 --option=interfaces=lo \
  --option='bind interfaces only=yes' --option="posix:eadb=$PWD/eadb.tdb"
cat >>etc/smb.conf <<T
[global]
pid directory = $PWD
ncalrpc dir = $PWD/ncalrpc
server services = ldap
tls certfile = $PWD/server.pem
tls keyfile = $PWD/server.key
tls cafile = $PWD/ca.pem
T
exec /usr/sbin/samba -F --debug-stdout -M single --no-process-group -s etc/smb.conf

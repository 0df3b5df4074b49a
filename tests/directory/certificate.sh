#!/bin/sh
# An authority, and its certificate for 127.0.0.1: ca.pem, server.pem and server.key in FOLDER.
# usage: certificate.sh FOLDER
set -eu
cd "$1"
new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 "$@" 2>/dev/null; }
new -subj /CN=Corp -keyout ca.key -out ca.pem
new -subj /CN=directory -keyout server.key -out server.pem -CA ca.pem -CAkey ca.key \
  -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1,DNS:dc1.corp.test
chmod 600 server.key

#!/bin/sh
# Completes the setup of the running server, with the owner "olga". The machines have no curl.
set -eu
until holdfast status >/dev/null 2>&1; do sleep 0.1; done
data=$(holdfast --json init --link | sed -n 's/.*"data": *"\([^"]*\)".*/\1/p')
token=$(holdfast --json init --link | sed -n 's/.*"setup_link": *"[^#]*#\([^"]*\)".*/\1/p')
perl -MIO::Socket::UNIX -e '
  my ($path, $body) = @ARGV;
  my $socket = IO::Socket::UNIX->new($path) or die "$path: $!";
  print $socket "POST /api/v1/setup HTTP/1.0\r\nhost: localhost\r\ncontent-type: application/json\r\n";
  print $socket "content-length: ", length $body, "\r\n\r\n", $body;
  my $answer = join "", <$socket>;
  $answer =~ m{^HTTP/\S+ 2} or die $answer' "$data/run/admin.sock" \
  "{\"token\": \"$token\", \"organisation\": \"Tide\", \"time_zone\": \"UTC\", \"locale\": \"en\", \"username\": \"olga\",
    \"display_name\": \"Olga\", \"password\": \"nine llamas over the harbour\"}"

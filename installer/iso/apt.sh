#!/bin/sh
# An apt of its own for Debian 13, whatever this machine has: apt.sh FOLDER deb|deb-src writes FOLDER/conf, for APT_CONFIG.
#
# HOLDFAST_DEBIAN_MIRROR   where packages come from [default: as this machine's own apt has it]
set -eu
folder=$(realpath -m "$1") kind=$2
mkdir -p "$folder/lists/partial" "$folder/archives/partial"
: >"$folder/status"

known() { apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' | sed 's#/*$##' | sort -u; }
mirror=${HOLDFAST_DEBIAN_MIRROR:-$(known | grep '/debian$' | head -n 1)}
[ -n "$mirror" ] || { echo "apt.sh: this machine's apt names no Debian mirror: say HOLDFAST_DEBIAN_MIRROR" >&2; exit 1; }
security=$(known | grep '/debian-security$' | head -n 1)
parts="main non-free-firmware"
signed="[arch=amd64 signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]"
{
  echo "$kind $signed $mirror trixie $parts"
  echo "$kind $signed $mirror trixie-updates $parts"
  echo "$kind $signed ${security:-$mirror-security} trixie-security $parts"
} >"$folder/sources.list"
cat >"$folder/conf" <<T
APT::Architecture "amd64";
APT::Sandbox::User "root";
Dir::Etc::SourceList "$folder/sources.list";
Dir::Etc::SourceParts "/dev/null";
Dir::Etc::Preferences "/dev/null";
Dir::Etc::PreferencesParts "/dev/null";
Dir::State::Lists "$folder/lists";
Dir::State::status "$folder/status";
Dir::Cache "$folder";
T

#!/bin/sh
# Makes a signed release of another version from the unpacked one, as /opt/holdfast-VERSION and the archive beside it. VERSION has
# as many characters as the real one, because it is replaced in the binary. PROGRAM takes the binary's place instead.
#
#   signed-version.sh FOLDER VERSION [PROGRAM]
set -eu
name=holdfast-$2 real=$(sed -n 's/^version=//p' "$1/VERSION")
cp -R "$1" "/opt/$name"
sed -i "s/^version=.*/version=$2/" "/opt/$name/VERSION"
if [ $# = 3 ]; then cp "$3" "/opt/$name/bin/holdfast"; else perl -0777 -pi -e "s/\\Q$real\\E/$2/g" "/opt/$name/bin/holdfast"; fi
tar -C /opt -I 'gzip -1' -cf "/opt/$name-linux-x86_64.tar.gz" "$name"
"$1/bin/holdfast" update sign "/opt/$name-linux-x86_64.tar.gz" --key /mnt/stick/key/release.key

#!/bin/sh
# Lays out the manual for the archive and the packages, with its pictures and the changelog: manual.sh FOLDER.
# A link to a page that only the source archive has becomes plain text.
set -eu
source=$(cd "$(dirname "$0")/../.." && pwd) manual=$1
mkdir -p "$manual/images"
for page in "$source"/docs/*.md "$source/CHANGELOG.md"; do
  sed -E -e 's#\]\(docs/#](#g' -e 's#\[([^]]*)\]\((\.\./)?(tests/README\.md|ARCHITECTURE\.md)[^)]*\)#\1 (holdfast-VERSION-source.tar.gz: \3)#g' \
    "$page" >"$manual/${page##*/}"
done
grep -oh '](images/[^)]*' "$manual"/*.md | sort -u | while read -r link; do cp "$source/docs/${link#??}" "$manual/images/"; done

#!/usr/bin/env bash
# Writes fixtures: README.md says what they are.
#
#     write-fixtures.sh STORY:KIND …    in fixtures/0.5.0/tails, by the code of 0.5.0
#     write-fixtures.sh 0.6.0           fixtures/0.6.0, by the code of this checkout
set -euo pipefail

: "${1:?usage: write-fixtures.sh 0.6.0, or STORY:killed|disk-killed|etcd|archive …}"
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
programs=test/released/programs

run() {
  node --conditions=hawser-source --import tsx "$@"
}
# Replaces a folder by a file, because the paths in an archive are too long for a checkout on Windows.
pack() {
  [ -d "$1" ] || return 0
  # Each start deletes the excluded files of a state, and they are large.
  tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -cf "$1.tar" -C "$(dirname "$1")" \
    --exclude 'work-*' --exclude space-for-start "$(basename "$1")"
  rm -r "$1"
}
# Runs a program that writes the fixture in its last argument, and may end by killing itself.
write() {
  local fixture=${*: -1}
  rm -rf "$fixture"
  run "$@" || [ $? -eq 137 ]
  for folder in archive kept state; do pack "$fixture/$folder"; done
  find "$fixture" -name '*.sock' -delete
  find "$fixture" -type f ! -name content.json ! -name store.json -exec gzip -n9 {} +
}

if [ "$1" = 0.6.0 ]; then
  cd "$root"
  if [ "$(node -p 'require("./package.json").version')" != 0.6.0 ]; then
    echo "only the code of 0.6.0 may write its fixtures" >&2
    exit 2
  fi
  for kind in stopped killed disk-stopped disk-killed etcd backup archive; do
    write $programs/orchard/write-orchard.child.ts $kind "$here/fixtures/0.6.0/orchard-$kind"
  done
  exit
fi

old=$(mktemp -d)
trap 'rm -rf "$old"' EXIT
git -C "$root" archive 6e2013c5 | tar -x -C "$old"
ln -s "$root/node_modules" "$old/node_modules"
# 0.5.0 refuses today's version of RocksDB's binding.
mkdir -p "$old/runtime/node_modules/@harperfast"
ln -s "$root/node_modules/released-rocksdb-js" "$old/runtime/node_modules/@harperfast/rocksdb-js"
cd "$old"
run cli/project/generate.ts >/dev/null
rm -r $programs
cp -r "$here/programs" $programs
rm -rf $programs/tails/*/generated

generate() {
  run cli/main.ts generate "$1/schema.yaml" --out "$1/generated" --import-extension .ts >/dev/null
}
for program in $programs/tails/*/; do generate "$program"; done

for name in "$@"; do
  story=${name%:*}
  kind=${name#*:}
  if [[ $story == gauge-* ]]; then
    cp "$here/programs/tails/gauge/schema.yaml" $programs/tails/gauge
    # The tests open this store without the key, as if its owner had deleted it.
    if [ "$story" = gauge-edition-2 ]; then echo "edition: 2" >>$programs/tails/gauge/schema.yaml; fi
    generate $programs/tails/gauge
  fi
  write $programs/tails/write-tail.child.ts "$story" "$kind" "$here/fixtures/0.5.0/tails/$story-$kind"
done

#!/usr/bin/env bash
# Writes the fixtures anew, by the code of the released commit: README.md says what they are.
set -euo pipefail

commit=fcb8afe
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
fixtures=$here/fixtures
old=$(mktemp -d)
trap 'rm -rf "$old"' EXIT

git -C "$root" archive "$commit" | tar -x -C "$old"
ln -s "$root/node_modules" "$old/node_modules"
mkdir -p "$old/test/released"
cp -r "$here/programs" "$old/test/released/"
cd "$old"

run() {
  node --conditions=hawser-source --import tsx "$@"
}
hawser() {
  run codegen/cli.ts "$@"
}
write_store() {
  run test/released/programs/write-store.child.ts "$@"
}

rm -rf "$fixtures"
for name in server anna bob carl; do
  hawser keygen "$name" --directory "$fixtures/keys" >/dev/null
done

write_store stopped "$fixtures/lmdb-stopped" "$fixtures/keys"
write_store killed "$fixtures/lmdb-killed" || [ $? -eq 137 ]
write_store etcd "$fixtures/etcd"
for store in lmdb-stopped lmdb-killed; do
  gzip -n9 "$fixtures/$store"/*.mdb
  rm -f "$fixtures/$store"/*.sock
done

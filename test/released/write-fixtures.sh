#!/usr/bin/env bash
# Writes the fixtures of a released commit anew, by the code of that commit: README.md says what they are.
set -euo pipefail

commit=${1:?usage: write-fixtures.sh fcb8afe|e0564ad|8c7fee1|4cc4c648|04a4acd8|90adba7d|6e2013c5 [tails]}
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
keys=$here/fixtures/keys
case $commit in
  fcb8afe | e0564ad | 8c7fee1) release=$commit ;;
  4cc4c648) release=0.2.0 ;;
  04a4acd8) release=0.3.0 ;;
  90adba7d) release=0.4.0 ;;
  6e2013c5) release=0.5.0 ;;
  *) echo "$commit is no released commit" >&2 && exit 2 ;;
esac
fixtures=$here/fixtures/$release
if [ "${2:-}" = tails ]; then fixtures=$fixtures/tails; fi

run() {
  node --conditions=hawser-source --import tsx "$@"
}
compress() {
  find "$fixtures" -name '*.sock' -delete
  find "$fixtures" -type f ! -name content.json ! -name store.json -exec gzip -n9 {} +
}
pack() {
  tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -cf "$@"
}
# The paths in an archive are too long for a checkout on Windows.
pack_archives() {
  for archive in "$fixtures"/*/archive; do
    pack "$archive.tar" -C "$(dirname "$archive")" archive
    rm -r "$archive"
  done
}
pack_states() {
  for state in "$fixtures"/*/state; do
    # Each start deletes these two, and they are large.
    pack "$state.tar" -C "$(dirname "$state")" --exclude 'work-*' --exclude space-for-start state
    rm -r "$state"
  done
}
generate() {
  run cli/main.ts generate "$1" --out "$(dirname "$1")/generated" --import-extension .ts >/dev/null
}

old=$(mktemp -d)
trap 'rm -rf "$old"' EXIT

git -C "$root" archive "$commit" | tar -x -C "$old"
ln -s "$root/node_modules" "$old/node_modules"
mkdir -p "$old/test/released"
cp -r "$here/programs" "$old/test/released/"
cd "$old"

write_store() {
  run test/released/programs/write-store.child.ts "$@"
}

write_tail() {
  run test/released/programs/tails/write-tail.child.ts "$1" "$2" "$fixtures/$1-$2" || [ $? -eq 137 ]
}

if [ "${2:-}" = tails ]; then
  rm -rf "$fixtures"
  run cli/project/generate.ts >/dev/null
  programs=test/released/programs
  for schema in $programs/tails/*/schema.yaml; do generate "$schema"; done
  for kind in killed archive; do write_tail library-pending $kind; done
  for kind in etcd disk-killed; do write_tail library-upgraded $kind; done
  for kind in killed etcd; do write_tail library-stalled $kind; done
  write_tail club-pending etcd
  write_tail gauge-nan killed
  write_tail kiosk-draft killed
  for kind in killed etcd; do write_tail porter $kind; done
  # The tests open these stores without the key, as if its owner had deleted it.
  echo "edition: 2" >>$programs/tails/gauge/schema.yaml
  generate $programs/tails/gauge/schema.yaml
  for kind in killed etcd; do write_tail gauge-edition-2 $kind; done
  pack_archives
  pack_states
  compress
  exit
fi

# The tails are written by a run of their own.
mkdir -p "$fixtures"
find "$fixtures" -mindepth 1 -maxdepth 1 ! -name tails -exec rm -r {} +
if [ "$commit" = fcb8afe ]; then
  # The keys are those of the first release, and the stores of all releases name them.
  if [ ! -d "$keys" ]; then
    for name in server anna bob carl; do
      run codegen/cli.ts keygen "$name" --directory "$keys" >/dev/null
    done
  fi
  write_store etcd "$fixtures/etcd"
elif [ "$commit" = e0564ad ]; then
  run cli/project/generate.ts >/dev/null
  write_store write-ahead "$fixtures/lmdb-write-ahead" || [ $? -eq 137 ]
  write_store member-snapshots "$fixtures/etcd-member-snapshots"
elif [ "$commit" = 4cc4c648 ]; then
  run cli/project/generate.ts >/dev/null
  courier=test/released/programs/courier
  run cli/main.ts generate $courier/courier.yaml --out $courier/generated --import-extension .ts >/dev/null
  cp -r $courier/generated "$root/$courier"
  for kind in stopped killed backup archive encrypted-archive; do
    run $courier/write-courier.child.ts $kind "$fixtures/courier-$kind" || [ $? -eq 137 ]
  done
  pack_archives
elif [ "$release" = 0.3.0 ]; then
  run cli/project/generate.ts >/dev/null
  billing=test/released/programs/billing
  run cli/main.ts generate $billing/schema.yaml --out $billing/generated --import-extension .ts >/dev/null
  cp -r $billing/generated "$root/$billing"
  for kind in stopped killed backup archive; do
    run $billing/write-billing.child.ts $kind "$fixtures/billing-$kind" || [ $? -eq 137 ]
  done
  pack_archives
elif [ "$release" = 0.4.0 ] || [ "$release" = 0.5.0 ]; then
  run cli/project/generate.ts >/dev/null
  if [ "$release" = 0.4.0 ]; then service=wallet; else service=ferry; fi
  program=test/released/programs/$service
  run cli/main.ts generate $program/schema.yaml --out $program/generated --import-extension .ts >/dev/null
  cp -r $program/generated "$root/$program"
  for kind in stopped killed backup archive disk-stopped disk-killed; do
    run $program/write-$service.child.ts $kind "$fixtures/$service-$kind" || [ $? -eq 137 ]
  done
  pack_archives
  pack_states
else
  run cli/project/generate.ts >/dev/null
  stock=test/released/programs/stock
  run cli/main.ts generate $stock/stock.yaml --out $stock/generated --import-extension .ts >/dev/null
  cp -r $stock/generated "$root/$stock"
  for kind in stopped killed etcd backup final-backup; do
    run $stock/write-stock.child.ts $kind "$fixtures/stock-$kind" || [ $? -eq 137 ]
  done
fi
if [ "$commit" != fcb8afe ]; then
  # The project as its owner has it after a build, without the copy of hawser.
  run cli/main.ts init "$old/warehouse" >/dev/null
  (cd warehouse && run ../cli/main.ts generate schema.yaml --out src/generated --import-extension .ts >/dev/null)
  mkdir "$fixtures/project"
  pack "$fixtures/project/project.tar" -C warehouse --exclude ./vendor .
fi
if [ "$release" = "$commit" ]; then
  chmod 600 "$keys"/*.key
  write_store stopped "$fixtures/lmdb-stopped" "$keys"
  write_store killed "$fixtures/lmdb-killed" || [ $? -eq 137 ]
fi
compress

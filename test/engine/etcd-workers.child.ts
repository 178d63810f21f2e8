import cluster from "node:cluster";
import { once } from "node:events";
import { join } from "node:path";
import { SnapshotExchange } from "../../runtime/storage/engine/etcd/snapshots/snapshot-exchange.ts";
import { SnapshotFiles } from "../../runtime/storage/engine/etcd/snapshots/snapshot-files.ts";

// Two workers of node:cluster listen at one address for snapshots, one after the other. Prints the outcome of each.

const [parent = "", address = ""] = process.argv.slice(2);
if (cluster.isPrimary) {
  for (let number = 0; number < 2; number++) console.log(...(await once(cluster.fork(), "message")).slice(0, 1));
  for (const worker of Object.values(cluster.workers ?? {})) worker?.kill();
} else {
  const directory = join(parent, String(cluster.worker?.id));
  const options = { directory, address, listen: address, inEtcd: false, identity: undefined };
  const outcome = await SnapshotExchange.listen(options, await SnapshotFiles.open(directory)).then(
    () => "listens",
    (error: Error) => error.message,
  );
  process.send?.(outcome);
}

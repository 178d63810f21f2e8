import { createReadStream } from "node:fs";
import { type ConsensusEngine, restoreBackup } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";

// Restores a backup, and kills itself before the restore has proposed anything.

const [backup = "", place = "", endpoint] = process.argv.slice(2);
const engine: ConsensusEngine =
  endpoint === undefined
    ? lmdbEngine({ directory: place })
    : etcdEngine({ endpoints: [endpoint], prefix: place, memberId: "restore" });
Object.assign(engine, { propose: () => process.kill(process.pid, "SIGKILL") });
await restoreBackup(engine, createReadStream(backup));

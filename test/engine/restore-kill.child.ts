import { createReadStream, existsSync, readdirSync } from "node:fs";
import { type ConsensusEngine, restoreBackup } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { EtcdClient } from "../../runtime/storage/engine/etcd/client/etcd-client.ts";

// Restores a backup, and kills itself before the restore has proposed anything, or earlier: when its directory has a file
// whose name ends with `trace`, or after its first write to etcd.

const [trace = "", backup = "", place = "", endpoint] = process.argv.slice(2);
const engine: ConsensusEngine =
  endpoint === undefined
    ? lmdbEngine({ directory: place })
    : etcdEngine({ endpoints: [endpoint], prefix: place, memberId: "restore" });
const kill = () => process.kill(process.pid, "SIGKILL");
Object.assign(engine, { propose: kill });
if (trace === "write") {
  const { transact } = EtcdClient.prototype;
  EtcdClient.prototype.transact = async function (transaction, ...more) {
    const result = await transact.call(this, transaction, ...more);
    if (result.succeeded && transaction.success.some(({ type }) => type === "put")) kill();
    return result;
  };
} else if (trace !== "entry") {
  const look = () => {
    if (existsSync(place) && [".", ...readdirSync(place)].some((name) => name.endsWith(trace))) kill();
    setImmediate(look).unref();
  };
  look();
}
await restoreBackup(engine, createReadStream(backup));

/** Runs `hawser restore`, and kills itself just before or after the engine stores the snapshot. */
import { EtcdEngine } from "../../../runtime/storage/engine/etcd/etcd-engine.ts";
import { SingleMemberEngine } from "../../../runtime/storage/engine/single-member-engine.ts";
import { runHawser } from "../../support/run-hawser.ts";

const [moment, ...args] = process.argv.slice(2);
for (const { prototype } of [SingleMemberEngine, EtcdEngine]) {
  const { saveSnapshot } = prototype;
  prototype.saveSnapshot = async function (index, chunks) {
    if (moment === "after") await saveSnapshot.call(this, index, chunks);
    process.kill(process.pid, "SIGKILL");
  };
}
process.stderr.write((await runHawser(["restore", ...args])).printed);

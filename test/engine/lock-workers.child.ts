import cluster, { type Worker } from "node:cluster";
import { once } from "node:events";
import { lockDirectory } from "../../runtime/storage/engine/directory-lock.ts";

// Two workers ask for the lock of DIRECTORY in turn. Then the first is killed, and the second asks again. It prints each
// outcome: "holds", or the error's code.

const [directory = ""] = process.argv.slice(2);
if (cluster.isPrimary) {
  const [first, second] = [cluster.fork(), cluster.fork()];
  await Promise.all([once(first, "message"), once(second, "message")]);
  await ask(first);
  await ask(second);
  first.process.kill("SIGKILL");
  await once(first, "exit");
  await ask(second);
  second.process.kill("SIGKILL");
} else {
  process.on("message", async () => {
    process.send?.(
      await lockDirectory(directory).then(
        () => "holds",
        (error: { code: string }) => error.code,
      ),
    );
  });
  process.send?.("ready");
}

async function ask(worker: Worker): Promise<void> {
  worker.send("lock");
  console.log((await once(worker, "message"))[0]);
}

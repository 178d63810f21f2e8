/** Terminates a worker thread that waits on a socket of the package `zeromq`, without any code of hawser. */
import { isMainThread, parentPort, Worker } from "node:worker_threads";

if (isMainThread) {
  const worker = new Worker(new URL(import.meta.url));
  worker.on("message", () => void worker.terminate());
} else {
  const { Pull } = await import("zeromq");
  const received = new Pull().receive();
  parentPort?.postMessage("terminate me");
  await received;
}

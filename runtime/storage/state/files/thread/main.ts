/** The program of the thread that hashes one file. `npm run codegen` bundles it into `../generated/thread.ts`. */
import { parentPort, workerData } from "node:worker_threads";
import { hashFile } from "../hash-file.ts";

void hashFile(workerData).then((digest) => parentPort?.postMessage(digest));

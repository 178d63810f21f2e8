import { lmdbEngine } from "hawser/server/lmdb";

// Prints the payloads in a data directory, or the code of the error with which the engine refuses it.

const payloads: string[] = [];
const engine = lmdbEngine({ directory: process.argv[2] ?? "" });
try {
  await engine.start({
    onEntry: ({ payload }) => void payloads.push(Buffer.from(payload).toString()),
    onLeadership() {},
    onSnapshot: async () => {},
    onFatal() {},
  });
  await engine.stop();
  console.log(payloads.join(" "));
} catch (error) {
  console.log(error instanceof Error && "code" in error ? error.code : error);
}

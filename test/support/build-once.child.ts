import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildOnce } from "./build-once.ts";

/** Builds the key in its argument, and finishes when its input ends. */
await buildOnce(process.argv[2] ?? "", async (folder) => {
  writeFileSync(join(folder, "by-child"), "");
  console.log("building");
  await once(process.stdin.resume(), "end");
});

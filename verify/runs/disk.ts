/** `npm run verify -- disk [FILTER …]` runs the tests that need RocksDB. It also takes the flags of vitest. */
import { runDiskTests } from "./on-disk.ts";

process.exitCode = await runDiskTests(process.argv.slice(2));

/**
 * `npm run verify -- tests [FILTER …]` runs slow tests, and tests that start other programs. `npm test` runs the
 * others.
 */
import { startVitest } from "vitest/node";

const vitest = await startVitest("test", process.argv.slice(2), { run: true, project: ["isolated", "shared"] });
await vitest.close();

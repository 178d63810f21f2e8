/**
 * `npm run verify -- tests [FILTER …]` runs slow tests, and tests that start other programs. `npm test` runs the
 * others.
 */
import { availableParallelism } from "node:os";
import { startVitest } from "vitest/node";

// These tests often wait for a program that they have started, so one worker more than processors keeps them all busy.
const maxWorkers = availableParallelism() + 1;
const vitest = await startVitest("test", process.argv.slice(2), { run: true, project: ["thorough"], maxWorkers });
await vitest.close();

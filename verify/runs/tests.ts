/** `npm run verify -- tests [FILTER …]` runs the tests that `npm test` leaves out, or any tests whose paths match. */
import { startVitest } from "vitest/node";

const filters = process.argv.slice(2);
const project = ["gate", "isolated", "slow", ...(filters.length > 0 ? ["fast"] : [])];
const vitest = await startVitest("test", filters, { run: true, project });
await vitest.close();

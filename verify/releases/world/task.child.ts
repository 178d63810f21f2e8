/** Runs a release's program with a flag such as `--roll-back`, which follows a `StartOrder` as JSON. */
import { loadHawser, programOf } from "./program.ts";
import type { StartOrder } from "./server-process.ts";

const order: StartOrder = JSON.parse(process.argv[2] ?? "");
const { runService } = await loadHawser(order);
await runService({ ...(await programOf(order)), defaults: order.settings, args: process.argv.slice(3) });

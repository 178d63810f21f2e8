/** Runs a release's program with `--roll-back`. Its argument is a `StartOrder` as JSON. */
import { loadHawser, programOf } from "./program.ts";
import type { StartOrder } from "./server-process.ts";

const order: StartOrder = JSON.parse(process.argv[2] ?? "");
const { runService } = await loadHawser(order);
await runService({ ...(await programOf(order)), defaults: order.settings, args: ["--roll-back"] });

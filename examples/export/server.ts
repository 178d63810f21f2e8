/** `npm run example -- examples/export/server.ts` runs the service. `--help` lists its settings. */
import { run } from "./generated/server.ts";
import { orders } from "./orders.ts";
import { worker } from "./worker.ts";

await run(orders(), { ...worker, defaults: { data: "orders-data" } });

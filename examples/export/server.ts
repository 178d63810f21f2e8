/** `npm run example -- examples/export/server.ts` runs the service. `--help` lists its settings. */
import { run } from "./generated/server.ts";
import { orders } from "./orders.ts";

await run(orders(), { defaults: { data: "orders-data" } });

/** `npm run example -- examples/export/server.ts` runs the service. `--help` lists its settings. */
import { runService } from "hawser";
import { orders } from "./orders.ts";

await runService({ stateMachine: orders(), defaults: { data: "orders-data" } });

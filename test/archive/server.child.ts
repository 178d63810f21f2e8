import { runService } from "hawser";
import { desk } from "../support/desk.ts";

await runService({
  stateMachine: desk({ version: 1 }),
  defaults: { address: "tcp://127.0.0.1:0", adminAddress: "http://127.0.0.1:0" },
});

/** Starts the short form's `run` on an engine of its own, prints what the engine is told, and stops. */

import { seats } from "../../examples/own-engine/seats.ts";
import { run } from "../../examples/seats/generated/server.ts";
import { SharedLog } from "../support/shared-log.ts";

const { server } = await run(seats(), {
  defaults: { httpAddress: "off", adminAddress: "off" },
  engine(settings) {
    console.log(JSON.stringify(settings));
    return new SharedLog(settings.memberId).member(settings.memberId);
  },
});
await server.stop();

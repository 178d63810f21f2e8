/** Leaves a command that never ends in a store of `wallet`, so that the next start skips it. */
import { lmdbEngine } from "hawser/server/lmdb";
import { openBank, wallet } from "./wallet.ts";

const [directory = "", idempotencyKey = "", options = ""] = process.argv.slice(2);
const bank = await openBank({
  ...JSON.parse(options),
  engine: lmdbEngine({ directory }),
  stateMachine: wallet(() => {
    for (;;);
  }),
  onReport({ type }) {
    if (type === "handlerStuck") process.kill(process.pid, "SIGKILL");
  },
});
await (await bank.connect()).spin({}, { idempotencyKey });

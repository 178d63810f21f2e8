/** `npm run worker` fetches ordered items until Ctrl+C. A job can come more than once, but only one result counts. */
import { connect } from "hawser";
import { connection } from "./connection.ts";
import { clientCodec } from "./generated/codec.ts";

const worker = await connect({
  ...connection(),
  codec: clientCodec(),
  renewSession: true,
  work: {
    async Fetch({ item, count }, { workKey }) {
      // Give the key to the supplier as an idempotency key, so that a second attempt orders nothing twice.
      console.log(`fetched ${count} ${item} with the key ${workKey}`);
      return { type: "Fetched", count };
    },
  },
});
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => void worker.drain());

/** `npm run worker` fetches ordered items until Ctrl+C. A job can come more than once, but only one result counts. */
import { address, keys } from "./connection.ts";
import { connect } from "./generated/client.ts";

const worker = await connect(address, {
  ...keys(),
  jobs: {
    async Fetch({ item, count }, { workKey }) {
      // Give the key to the supplier as an idempotency key, so that a second attempt orders nothing twice.
      console.log(`fetched ${count} ${item} with the key ${workKey}`);
      return { count };
    },
  },
});
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => void worker.$client.drain());

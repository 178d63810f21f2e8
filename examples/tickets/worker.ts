/**
 * Collects payments. It has no code for retries: the service counts the attempts, and pauses between them.
 *
 *     npm run example -- examples/tickets/worker.ts SERVER_ADDRESS PROVIDER_URL
 */
import { connect } from "./generated/client.ts";

const [address = "tcp://127.0.0.1:7000", provider = "http://127.0.0.1:8081"] = process.argv.slice(2);

const client = await connect(address, {
  jobConcurrency: 8,
  jobs: {
    async Charge({ orderId, price }, { signal }) {
      // An attempt can succeed and its report be lost. With the order's id the provider charges only once.
      const response = await fetch(`${provider}/charges/${orderId}?cents=${price}`, { method: "PUT", signal });
      const text = await response.text();
      if (!response.ok) throw new Error(text);
      return { receipt: text };
    },
  },
});
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => void client.$close());

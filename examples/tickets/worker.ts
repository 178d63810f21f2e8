/**
 * Collects payments. It has no code for retries: the service counts the attempts, and pauses between them.
 *
 *     npm run example -- examples/tickets/worker.ts SERVER_ADDRESS PROVIDER_URL
 */
import { connect } from "hawser";
import { clientCodec } from "./generated/codec.ts";

const [address = "tcp://127.0.0.1:7000", provider = "http://127.0.0.1:8081"] = process.argv.slice(2);

const client = await connect({
  members: { "node-1": address },
  codec: clientCodec(),
  renewSession: true,
  workConcurrency: 8,
  work: {
    async Charge({ orderId, price }, { signal }) {
      // An attempt can succeed and its report be lost. With the order's id the provider charges only once.
      const response = await fetch(`${provider}/charges/${orderId}?cents=${price}`, { method: "PUT", signal });
      const text = await response.text();
      if (!response.ok) throw new Error(text);
      return { type: "Charged", receipt: text };
    },
  },
});
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => void client.close());

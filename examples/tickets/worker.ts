import type { AppOptions } from "./generated/server.ts";

const provider = process.env["PROVIDER_URL"] ?? "http://127.0.0.1:8081";

/** Collects payments. It has no code for retries: the service counts the attempts, and pauses between them. */
export const worker: AppOptions = {
  runAs: { role: "Worker", name: "worker" },
  jobs: {
    async Charge({ orderId, price }, { signal }) {
      // An attempt can succeed and its report be lost. With the order's id the provider charges only once.
      const response = await fetch(`${provider}/charges/${orderId}?cents=${price}`, { method: "PUT", signal });
      const text = await response.text();
      if (response.status === 402) return { type: "CardDeclined" };
      if (!response.ok) throw new Error(text);
      return { type: "Charged", receipt: text };
    },
  },
};

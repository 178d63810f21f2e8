import { serveTransport } from "hawser/calls";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { requestCalls } from "./generated/calls.ts";

const stock = new Map([["rope", 5]]);
const transport = createZmtpTransport({ acceptDealers: true });
const server = await serveTransport(requestCalls, transport, "tcp://127.0.0.1:7100", {
  take({ item, count }) {
    const left = (stock.get(item) ?? 0) - count;
    if (left < 0) return { type: "TooFew", missing: -left };
    stock.set(item, left);
    return { type: "Taken", left };
  },
});
console.log(`listening at ${server.address}`);

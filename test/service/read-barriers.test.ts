import type { Client } from "hawser/client";
import { memoryEngine } from "hawser/server/memory";
import { createMemoryTransport } from "hawser/transport/memory";
import { expect, test, vi } from "vitest";
import { open, serve } from "./scenarios/stage.ts";

test("the queries that several sessions send in one turn share one barrier", async () => {
  const engine = memoryEngine();
  const transport = createMemoryTransport();
  const { address } = await serve({ engine, transport, address: "memory://a" });
  const clients = await Promise.all(Array.from({ length: 20 }, () => open(address, { transport })));
  const ask = (client: Client) => client.query(Buffer.from("count"));
  // From now on the server knows that several sessions read.
  await Promise.all(clients.map(ask));
  const barrier = vi.spyOn(engine, "readBarrier");
  await Promise.all(clients.map(ask));
  expect(barrier).toHaveBeenCalledTimes(1);
});

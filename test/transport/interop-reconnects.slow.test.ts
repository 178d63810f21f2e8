import { afterEach, describe, expect, test } from "vitest";
import { mechanisms, pairs, Stage } from "../support/interop.ts";

/** Tests the equivalent of months of connections. Each test runs in its own process, where nothing else uses memory. */
const stage = new Stage();
afterEach(() => stage.clear());

const KiB = 1024;
const reconnects = 1_000;
/** After this many connections, one-time allocations are complete: compiled code, tables and pools. */
const warmUps = 2_500;
/** The smallest leak of one connection that the test detects, for all connections together. */
const usedBytesMax = 1.5 * KiB * reconnects;
/** The same for memory outside of the heap. Allocators always keep some MiB for later. */
const residentBytesMax = 16 * KiB * reconnects;

interface Left {
  readonly before: Held;
  readonly after: Held;
  readonly bytesBefore: Memory;
  readonly bytesAfter: Memory;
  readonly lost: { readonly neighbour: number; readonly clients: number };
}

interface Held {
  readonly handles: readonly string[];
  readonly descriptors: number;
}

interface Memory {
  readonly used: number;
  readonly resident: number;
}

// Memory is lost by one end, and the mixed pairs have both ends of both transports.
describe.each(pairs.filter(([client, server]) => client !== server))(
  "a %s client and a %s server",
  (clientName, serverName) => {
    test.each(mechanisms.map(([name]) => name))(
      "with %s, 1,000 reconnects leave nothing behind, and a neighbour is served all the time",
      async (mechanism) => {
        const child = stage.start(
          "transport/interop-reconnects.child.ts",
          clientName,
          serverName,
          mechanism,
          String(warmUps),
          String(reconnects),
        );
        const left: Left = JSON.parse((await child.said("left ")).slice("left ".length));
        expect(left.after.handles).toEqual(left.before.handles);
        // At the first count a file may still be open from the start of the program.
        expect(left.after.descriptors).toBeLessThanOrEqual(left.before.descriptors);
        expect(left.bytesAfter.used - left.bytesBefore.used).toBeLessThan(usedBytesMax);
        expect(left.bytesAfter.resident - left.bytesBefore.resident).toBeLessThan(residentBytesMax);
        expect(left.lost).toEqual({ neighbour: 0, clients: warmUps + reconnects });
        expect(await child.ended()).toEqual({ code: 0, signal: null });
      },
    );
  },
);

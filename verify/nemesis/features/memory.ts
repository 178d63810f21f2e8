/** Checks in the soak profile that the memory of servers and client processes does not grow. */
import { setTimeout as delay } from "node:timers/promises";
import type { Feature } from "../feature.ts";
import { growth, type MemorySample } from "../growth.ts";
import { finding, now } from "../history.ts";

interface Seen {
  /** The samples of each process. */
  readonly samples: Record<string, MemorySample[]>;
}

export const memory: Feature<Seen> = {
  handlers: {},
  nothingSeen: () => ({ samples: {} }),

  async start(world, { samples }) {
    if (!world.profile.isSoak) return;
    const start = now();
    for (const server of world.testbed.servers)
      server.onMemory = world.gauge(`server ${server.name}`, () => server.order({ type: "tellMemory" }));
    world.caller(0, async () => {
      for (const [name, { ask, answers }] of world.gauges) {
        samples[name] ??= [];
        for (const { heapBytes, residentBytes } of answers.splice(0))
          samples[name].push({ atMs: now() - start, heapBytes, residentBytes });
        ask();
      }
      await delay(10_000);
    });
  },

  summary: (seen) =>
    `memory: ${
      growths(seen)
        .map(({ text }) => `\n  ${text}`)
        .join("") || "only --soak measures it"
    }`,

  checks: {
    "memory stays flat": {
      find: (seen) => growths(seen).flatMap(({ verdict, text }) => (verdict === "grows" ? [finding(now(), text)] : [])),
      corrupt({ samples }) {
        samples["server"] = samples["server"]!.map((one) => ({ ...one, heapBytes: one.heapBytes + 3 * one.atMs }));
      },
    },
  },

  /** An hour with a warm-up, and with bursts. */
  example(_, { samples }) {
    samples["server"] = Array.from({ length: 360 }, (_, at) => {
      const bytes = 1e8 + Math.min(at, 100) * 1e5 + (at % 5) * at * 1e4;
      return { atMs: at * 10_000, heapBytes: bytes, residentBytes: bytes };
    });
  },
};

function growths({ samples }: Seen): readonly { readonly verdict: string; readonly text: string }[] {
  const mib = (bytes: number) => (bytes / 2 ** 20).toFixed(1);
  return Object.entries(samples).flatMap(([name, own]) =>
    (["heapBytes", "residentBytes"] as const).map((figure) => {
      const { verdict, firstBytes, lastBytes, perHour, errorPerHour } = growth(own, figure, own.at(-1)?.atMs ?? 0);
      const slope = `${mib(perHour)} ± ${mib(errorPerHour)} MiB an hour`;
      return { verdict, text: `${name}, ${figure}: ${mib(firstBytes)} to ${mib(lastBytes)} MiB, ${slope}: ${verdict}` };
    }),
  );
}

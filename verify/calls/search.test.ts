import * as fc from "fast-check";
import { expect, test } from "vitest";
import { tries } from "../../test/support/effort.ts";
import { anySeed } from "../../test/support/seed.ts";
import { useLimits } from "../../test/support/use-limits.ts";
import { World } from "./world.ts";

const small = fc.integer({ min: 1, max: 5 });
const profiles = fc.record({
  link: fc.constantFrom("plain", "declared", "hidden"),
  inFlightMax: small,
  reconnects: fc.boolean(),
  setsUp: fc.boolean(),
  server: fc.record({
    inFlightMax: small,
    capacity: small,
    refuses: fc.boolean(),
    setsUp: fc.boolean(),
    endsLookAlike: fc.boolean(),
    handlerTimeoutMs: fc.constantFrom(20, 60),
    stallTimeoutMs: fc.constantFrom(80, Number.POSITIVE_INFINITY),
    readAheadBytes: fc.constant(2000),
    queueBytesMax: fc.constant(2000),
    canDisconnect: fc.constant(true),
  }),
});
const frequent = ["call", "deliverRequest", "work", "work", "deliverAnswers"] as const;
const rare = [
  "turn",
  "turn",
  "take",
  "abort",
  "wait",
  "push",
  "disturb",
  "dial",
  "sendPart",
  "sendPart",
  "endSetUp",
] as const;
const actions = fc.constantFrom(...frequent, ...frequent, ...rare);
const scripts = fc.array(fc.tuple(actions, fc.noBias(fc.nat(99))), { maxLength: 300, size: "max" });

test("in any order of events, each call settles once with its own answer or a true outcome, and each message is accounted for", async () => {
  // The model's times are short.
  useLimits({ flowAskAgainMs: 50, flowCloseLingerMs: 30, flowStallTimeoutMs: 100 });
  const seen = new Set<string>();
  const property = fc.property(profiles, scripts, (profile, script) => {
    const world = new World(profile, (event) => seen.add(event));
    for (const [action, choice] of script) world[action](choice);
    world.finish();
  });
  const missing = () => situations.filter((situation) => !seen.has(situation));
  const seed = anySeed();
  // A search that never meets a situation says nothing about it, so it goes on until it has met each.
  for (let round = 0; round === 0 || (round < 20 && missing().length > 0); round++) {
    await fc.assert(property, { seed: seed + round, numRuns: tries(1500) });
  }
  expect(missing()).toEqual([]);
});

const failures = ["ERR_TIMEOUT", "ERR_ABORTED", "ERR_DISCONNECTED", "ERR_CLOSED"];
const situations = [
  ...failures.flatMap((code) => [`${code} unknown`, `${code} not-applied`]),
  ...["answered", "refused", "refused late", "several answers", "paused", "freed", "pushed"],
  ...["expired", "dropped", "confirmed", "stalled", "reconnected", "read on", "left streams", "left upload", "receipt"],
  ...["cancelled", "interrupted", "uploaded", "upload failed", "sent by the hook", "sent again", "message refused"],
  ...[
    "ERR_HANDLER_FAILED unknown",
    "ERR_INVALID_RESULT unknown",
    "ERR_UNSUPPORTED not-applied",
    "ERR_UNSUPPORTED unknown",
  ],
];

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

test("a connection ends if it pauses behind a quiet call, whose cancel it could never read", () => {
  useLimits({ flowAskAgainMs: 50, flowCloseLingerMs: 30, flowStallTimeoutMs: 100 });
  const bytes = { readAheadBytes: 2000, queueBytesMax: 2000 };
  const times = { handlerTimeoutMs: 20, stallTimeoutMs: 80 };
  const flags = { refuses: false, setsUp: false, endsLookAlike: false, canDisconnect: true };
  const server = { inFlightMax: 1, capacity: 1, ...bytes, ...times, ...flags };
  const world = new World({ link: "declared", inFlightMax: 4, reconnects: false, setsUp: false, server }, () => {});
  const script = `call 0, deliverRequest 0, deliverAnswers 0, call 82, deliverRequest 0, deliverRequest 0, call 61, work 0,
    deliverAnswers 0, work 79, call 0, call 59, deliverRequest 0, call 28, deliverRequest 0, sendPart 4, sendPart 94,
    deliverRequest 0, sendPart 16, deliverRequest 0, sendPart 1, call 40, call 29, wait 31, call 29, call 40, wait 11`;
  for (const step of script.split(",")) {
    const [action, choice] = step.trim().split(" ");
    world[action as "call"](Number(choice));
  }
  expect(() => world.finish()).not.toThrow();
});

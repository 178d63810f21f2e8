/** 0.3.0 lets the fallback of a migrated field pass as data. The oracle must find each form of that in the released code. */
import { test } from "vitest";
import { events } from "../../verify/releases/events/index.ts";
import { expectNoViolation, expectViolation } from "../../verify/releases/expect-violation.ts";
import type { Edit } from "../../verify/releases/history/edits.ts";
import type { Plan } from "../../verify/releases/history/history.ts";
import { randomPlan } from "../../verify/releases/history/random-plan.ts";
import { root } from "../support/run-program.ts";
import { describeWithReleasedSources, release030 } from "./released-code.ts";

interface Bug {
  readonly name: string;
  readonly edit: Pick<Edit, "kind" | "slot">;
  /** A world ends at its first violation, so these events keep the other bugs out of the way. */
  readonly only: readonly string[];
  readonly violation: RegExp;
}

const bugs: readonly Bug[] = [
  {
    name: "an old caller reads an invented price",
    edit: { kind: "scale", slot: "price" },
    only: ["deploy", "get"],
    violation: /^right answers: GetResult.order.price is 0, the reference has /,
  },
  {
    name: "an old caller's tip is lost",
    edit: { kind: "scale", slot: "tip" },
    only: ["deploy", "tip"],
    violation: /^right answers: TipResult.due is -7/,
  },
  {
    name: "a migration adds each order to its total again",
    edit: { kind: "scale", slot: "price" },
    only: ["deploy", "balance"],
    violation: /^right answers: BalanceResult.worth is \d{7,}/,
  },
  {
    name: "a waiting job runs with a stand-in as its amount",
    edit: { kind: "scale", slot: "price" },
    only: ["deploy", "bill"],
    violation: /^right jobs: Charge.priceR2 is -77777770/,
  },
  {
    name: "a banned user's command is applied before a manual upgrade",
    edit: { kind: "move", slot: "debt" },
    only: ["deploy-manual", "place"],
    violation: /^right access: PlaceResult is {}, the reference has "Forbidden"/,
  },
  {
    name: "a private row is read before a manual upgrade",
    edit: { kind: "enum", slot: "audience" },
    only: ["deploy-manual", "quote"],
    violation: /^right access: QuoteResult is {"worth".*, the reference has "Forbidden"/,
  },
];

/** That release lacks `--roll-back` and `--try-upgrade`, and before a manual upgrade its exports have the newer names. */
const EVENTS_OF_0_3_0 = Object.keys(events).filter((name) => !["roll-back", "try-upgrade", "export"].includes(name));

function planOf({ edit }: Bug): Plan {
  return { edits: [{ ...edit, release: 2, by: "migration" }] };
}

test.each(bugs)("with today's code it is no longer true that $name", async (bug) => {
  // Without `strict` a service keeps the results of 0.3.0, with a warning. Only its rules of access fail closed.
  const plan = { ...planOf(bug), editions: bug.edit.kind === "move" ? [] : [1, 1] };
  await expectNoViolation({ sources: root, plan, only: bug.only, worlds: [1, 2], steps: 40 });
});

describeWithReleasedSources(release030, "the oracle on 0.3.0", (sources) => {
  test.each(bugs)("finds that $name", async (bug) => {
    await expectViolation({ sources: sources(), plan: planOf(bug), only: bug.only, steps: 40 }, bug.violation);
  });

  test("finds a wrong value in a random history, with all events", async () => {
    await expectViolation(
      { sources: sources(), plan: randomPlan(1, "0.3.0"), only: EVENTS_OF_0_3_0, steps: 120 },
      /^right /,
    );
  });

  test("accepts renamed and added fields, which that release handles correctly", async () => {
    const edits: Edit[] = [
      { release: 2, kind: "rename", slot: "price" },
      { release: 2, kind: "add", slot: "size" },
      { release: 3, kind: "add", slot: "age" },
      { release: 3, kind: "rename", slot: "tips" },
    ];
    const only = EVENTS_OF_0_3_0;
    await expectNoViolation({ sources: sources(), plan: { edits }, only, worlds: [1, 2], steps: 120 });
  });
});

/** 0.4.0 lets an author's ordinary slips reach the data. The oracle must find each in the released code, and none today. */
import { test } from "vitest";
import { expectNoViolation, expectViolation } from "../../verify/releases/expect-violation.ts";
import type { Edit } from "../../verify/releases/history/edits.ts";
import type { Branch, Plan } from "../../verify/releases/history/history.ts";
import { root } from "../support/run-program.ts";
import { describeWithReleasedSources, release040 } from "./released-code.ts";

interface Bug {
  readonly name: string;
  readonly plan: Plan;
  /** A world ends at its first violation, so these events keep the other bugs out of the way. */
  readonly only: readonly string[];
  readonly violation: RegExp;
}

function planOf(edit: Omit<Edit, "release">, more: Partial<Plan> = {}): Plan {
  return { editions: [2, 2], skipsChanged: true, edits: [{ ...edit, release: 2 }], ...more };
}

function filledBy(style: NonNullable<Edit["style"]>, kind: "copy" | "backfill"): Bug {
  return {
    name: `a banned user gets in before a ${kind} in the style ${style}`,
    plan: planOf({ kind, slot: "debt", by: "migration", style }, { editions: [1, 1] }),
    only: ["deploy-manual", "place"],
    violation: /^right access: PlaceResult is {}, the reference has "Forbidden"/,
  };
}

function branching(edit: Omit<Edit, "release">, differsIn: Branch["differsIn"], more: Partial<Plan> = {}): Plan {
  return planOf(edit, { branch: { release: 2, slot: edit.slot, differsIn }, ...more });
}

function slipping(mark: NonNullable<Edit["mark"]>, marks: NonNullable<Plan["marks"]>): Plan {
  const slip: Edit = { release: 2, kind: "respell", slot: "tips", mark, isSlip: true };
  return planOf({ kind: "add", slot: "age" }, { marks, slips: [slip] });
}

const migratedPrice = planOf({ kind: "scale", slot: "price", by: "migration" }, { editions: [1, 1] });
const touch = branching({ kind: "touch", slot: "sum" }, "table", { editions: [0, 0] });
const otherUnit = branching({ kind: "scale", slot: "tip", by: "conversion" }, "unit", { marks: { tip: "unit" } });

const bugs: readonly Bug[] = [
  filledBy("wrapped", "copy"),
  filledBy("defaulted", "copy"),
  filledBy("versionChanged", "copy"),
  filledBy("versionChanged", "backfill"),
  { name: "a step misspells a field", plan: migratedPrice, only: ["fault"], violation: /fault "typo" has passed/ },
  { name: "a step lacks its return", plan: migratedPrice, only: ["fault"], violation: /fault "no return" has passed/ },
  {
    name: "an edited up changes an answered value",
    plan: planOf({ kind: "scale", slot: "price", by: "conversion" }, { editions: [1, 1] }),
    only: ["edit-up"],
    violation: /^right rows: Order.priceR2 is /,
  },
  {
    name: "an edited up changes the last command before a kill",
    plan: planOf({ kind: "scale", slot: "price", by: "conversion" }, { editions: [1, 1] }),
    only: ["place-and-edit-up"],
    violation: /^right rows: Order.priceR2 is /,
  },
  {
    name: "a branch whose migration has another table is served",
    plan: touch,
    only: ["deploy", "branch"],
    violation: /a branch with another table serves the store/,
  },
  {
    name: "a branch with another dropped value is served",
    plan: branching({ kind: "drop", slot: "comment" }, "dropped"),
    only: ["deploy", "branch"],
    violation: /a branch with another dropped serves the store/,
  },
  { name: "a merged history is accepted", plan: touch, only: ["get"], violation: /check accepts a merge/ },
  {
    name: "a client with another unit is served",
    plan: otherUnit,
    only: ["deploy", "branch"],
    violation: /a client with another unit is served/,
  },
  {
    name: "a named type becomes int without a question",
    plan: slipping("none", { tips: "type" }),
    only: ["get"],
    violation: /tips is released from {"mark":"type".* to {"mark":"none"}/,
  },
  {
    name: "int becomes time without a question",
    plan: slipping("time", {}),
    only: ["get"],
    violation: /tips is released from {"mark":"none"} to {"mark":"time"}/,
  },
  {
    name: "a unit cannot be respelt",
    plan: planOf({ kind: "respell", slot: "tips", mark: "unit" }, { editions: [1, 1], marks: { tips: "unit" } }),
    only: ["deploy", "export"],
    violation: /hawser release refuses release 2:\n.*unit/,
  },
  {
    name: "oldest cannot pass a release that has replaced all fields of a list's items",
    plan: {
      edits: [
        { release: 2, kind: "scale", slot: "cost", by: "conversion" },
        { release: 3, kind: "add", slot: "age" },
      ],
      retirement: { release: 3, oldest: 2 },
    },
    only: ["deploy"],
    violation: /refuses release 3:\n.*A001/,
  },
];

const knownBugs: readonly Bug[] = [
  {
    name: "a newer caller's retry gets an answer without the replaced value",
    plan: planOf({ kind: "scale", slot: "due", by: "migration" }, { meetsKnownBugs: true }),
    only: ["key", "key", "key", "retry", "retry", "deploy"],
    violation: /^right answers: TipResult.dueR2 is (undefined|-7)/,
  },
];

test.each(knownBugs)("it is a known bug that $name", async ({ plan, only, violation }) => {
  await expectViolation({ sources: root, plan, only, steps: 20 }, violation);
});

test.each(bugs)("with today's code it is no longer true that $name", async ({ plan, only }) => {
  await expectNoViolation({ sources: root, plan, only, worlds: [1, 2], steps: 20 });
});

describeWithReleasedSources(release040, "the oracle on 0.4.0", (sources) => {
  test.each(bugs)("finds that $name", async ({ plan, only, violation }) => {
    await expectViolation({ sources: sources(), plan: { ...plan, isFor040: true }, only, steps: 20 }, violation);
  });
});

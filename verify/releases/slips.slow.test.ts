/** An author's ordinary slips do not reach the data. */
import { test } from "vitest";
import { root } from "../../test/support/run-program.ts";
import { expectNoViolation } from "./expect-violation.ts";
import type { Edit } from "./history/edits.ts";
import type { Branch, Plan } from "./history/history.ts";

interface Bug {
  readonly name: string;
  readonly plan: Plan;
  /** A world ends at its first violation, so these events keep the other bugs out of the way. */
  readonly only: readonly string[];
}

function planOf(edit: Omit<Edit, "release">, more: Partial<Plan> = {}): Plan {
  return { skipsChanged: true, edits: [{ ...edit, release: 2 }], ...more };
}

function filledBy(kind: "copy" | "backfill", style?: "versionChanged"): Bug {
  return {
    name: `a banned user gets in before a ${kind} by ${style ?? "a step"}`,
    plan: planOf({ kind, slot: "debt", by: "migration", ...(style && { style }) }),
    only: ["deploy-manual", "place"],
  };
}

function branching(edit: Omit<Edit, "release">, differsIn: Branch["differsIn"], more: Partial<Plan> = {}): Plan {
  return planOf(edit, { branch: { release: 2, slot: edit.slot, differsIn }, ...more });
}

function slipping(mark: NonNullable<Edit["mark"]>, marks: NonNullable<Plan["marks"]>): Plan {
  const slip: Edit = { release: 2, kind: "respell", slot: "tips", mark, isSlip: true };
  return planOf({ kind: "add", slot: "age" }, { marks, slips: [slip] });
}

const migratedPrice = planOf({ kind: "scale", slot: "price", by: "migration" });
const touch = branching({ kind: "touch", slot: "sum" }, "table");
const otherUnit = branching({ kind: "scale", slot: "tip", by: "conversion" }, "unit", { marks: { tip: "unit" } });

const bugs: readonly Bug[] = [
  filledBy("copy"),
  filledBy("copy", "versionChanged"),
  filledBy("backfill", "versionChanged"),
  { name: "a step with a misspelt field or without its return passes", plan: migratedPrice, only: ["fault"] },
  { name: "a faulty rollback changes a row", plan: migratedPrice, only: ["deploy", "faulty-roll-back"] },
  { name: "a kill in a step changes a row", plan: migratedPrice, only: ["kill-in-step", "place"] },
  {
    name: "a newer caller's retry gets an answer without the replaced value",
    plan: planOf({ kind: "scale", slot: "due", by: "migration" }),
    only: ["key", "key", "key", "retry", "retry", "deploy"],
  },
  {
    name: "an edited up changes an answered value",
    plan: planOf({ kind: "scale", slot: "price", by: "conversion" }),
    only: ["edit-up"],
  },
  {
    name: "an edited up changes a stored answer",
    plan: planOf({ kind: "scale", slot: "due", by: "conversion" }),
    only: ["edit-up"],
  },
  {
    name: "an edited up changes the last command before a kill",
    plan: planOf({ kind: "scale", slot: "price", by: "conversion" }),
    only: ["place-and-edit-up"],
  },
  {
    name: "a branch whose migration has another table is served",
    plan: touch,
    only: ["deploy", "branch"],
  },
  {
    name: "a branch with another dropped value is served",
    plan: branching({ kind: "drop", slot: "comment" }, "dropped"),
    only: ["deploy", "branch"],
  },
  { name: "a merged history is accepted", plan: touch, only: ["get"] },
  {
    name: "a client with another unit is served",
    plan: otherUnit,
    only: ["deploy", "branch"],
  },
  {
    name: "a named type becomes int without a question",
    plan: slipping("none", { tips: "type" }),
    only: ["get"],
  },
  {
    name: "int becomes time without a question",
    plan: slipping("time", {}),
    only: ["get"],
  },
  {
    name: "a unit cannot be respelt",
    plan: planOf({ kind: "respell", slot: "tips", mark: "unit" }, { marks: { tips: "unit" } }),
    only: ["deploy", "export"],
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
  },
];

test.each(bugs)("it is not true that $name", async ({ plan, only }) => {
  await expectNoViolation({ sources: root, plan, only, worlds: [1, 2], steps: 20 });
});

/** A negative control of `verify/releases`: it finds the losses and wrong values that upgrades and rollbacks had in 0.5.0. */
import { test } from "vitest";
import { expectNoViolation, expectViolation } from "../../verify/releases/expect-violation.ts";
import type { Edit } from "../../verify/releases/history/edits.ts";
import { describeWithReleasedSources, release050 } from "../support/released-code.ts";
import { root } from "../support/run-program.ts";

interface Bug {
  readonly name: string;
  readonly edit: Omit<Edit, "release">;
  /** 0.5.0 keeps no state before an upgrade, so these are events that do not look for one. */
  readonly only: readonly string[];
  readonly violation: RegExp;
}

const rollbacks = ["upgrade-and-export", "faulty-roll-back"];

const bugs: readonly Bug[] = [
  {
    name: "a rollback loses the values that down reads from a table which versionChanged has emptied",
    edit: { kind: "copy", slot: "debt", by: "migration" },
    only: rollbacks,
    violation: /^lossless rollbacks: .*"emptying versionChanged".* Ban.debt is 0, the reference has 300/,
  },
  {
    name: "a rollback lets versionChanged empty a table that both releases have",
    edit: { kind: "add", slot: "age" },
    only: rollbacks,
    violation: /^lossless rollbacks: .*"emptying versionChanged".* has 0 rows/,
  },
  {
    name: "a step reads a total that lacks its earlier rows",
    edit: { kind: "scale", slot: "price", by: "migration", style: "recounting" },
    only: ["upgrade-and-export"],
    violation: /^right rows: Order.priceR2 is/,
  },
];

function optionsOf({ edit, only }: Bug, sources: string) {
  return { sources, plan: { skipsChanged: true, edits: [{ ...edit, release: 2 }] }, only, steps: 8 };
}

describeWithReleasedSources(release050, "in 0.5.0 the oracle finds that", (sources) => {
  test.each(bugs)("$name", (bug) => expectViolation(optionsOf(bug, sources()), bug.violation));
});

test.each(bugs)("today it is not true that $name", (bug) =>
  expectNoViolation({ ...optionsOf(bug, root), worlds: [1, 2] }),
);

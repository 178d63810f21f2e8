/** The fallback of a migrated field never passes as data. */
import { test } from "vitest";
import { root } from "../../test/support/run-program.ts";
import { expectNoViolation } from "./expect-violation.ts";
import type { Edit } from "./history/edits.ts";
import type { Plan } from "./history/history.ts";

interface Bug {
  readonly name: string;
  readonly edit: Pick<Edit, "kind" | "slot">;
  /** A world ends at its first violation, so these events keep the other bugs out of the way. */
  readonly only: readonly string[];
}

const bugs: readonly Bug[] = [
  {
    name: "an old caller reads an invented price",
    edit: { kind: "scale", slot: "price" },
    only: ["deploy", "get"],
  },
  {
    name: "an old caller's tip is lost",
    edit: { kind: "scale", slot: "tip" },
    only: ["deploy", "tip"],
  },
  {
    name: "a migration adds each order to its total again",
    edit: { kind: "scale", slot: "price" },
    only: ["deploy", "balance"],
  },
  {
    name: "a waiting job runs with a stand-in as its amount",
    edit: { kind: "scale", slot: "price" },
    only: ["deploy", "bill"],
  },
  {
    name: "a banned user's command is applied before a manual upgrade",
    edit: { kind: "move", slot: "debt" },
    only: ["deploy-manual", "place"],
  },
  {
    name: "a private row is read before a manual upgrade",
    edit: { kind: "enum", slot: "audience" },
    only: ["deploy-manual", "quote"],
  },
];

function planOf({ edit }: Bug): Plan {
  return { skipsChanged: true, edits: [{ ...edit, release: 2, by: "migration" }] };
}

test.each(bugs)("it is not true that $name", async (bug) => {
  await expectNoViolation({ sources: root, plan: planOf(bug), only: bug.only, worlds: [1, 2], steps: 40 });
});

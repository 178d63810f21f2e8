import type { Edit } from "../shared/mutated-copy.ts";
import type { Plan } from "./history/history.ts";
import type { Check } from "./world/violation.ts";

/** A bug in hawser's sources, with a history and the events that show it. */
interface PlantedBug extends Edit {
  readonly plan: Plan;
  readonly only: readonly string[];
}

function migrated(kind: "scale" | "enum", slot: string, skipsChanged = true): Plan {
  return { skipsChanged, edits: [{ release: 2, kind, slot, by: "migration" }] };
}

/** The build stores the fallbacks of the new fields in place of a step's result. */
const unfilled: Edit = {
  file: "runtime/service/machine/build/step-run.ts",
  original: "if (this.#unlisted.length === 0) return row;",
  mutated: "return rowIn(stored.message);",
};

/** Messages of this family silently lose the value of a removed field. */
function lossy(family: string): Edit {
  const original = "dropped === undefined && given[field] !== undefined";
  return {
    file: "runtime/service/machine/conversions/release-step.ts",
    original,
    mutated: `${original} && family !== "${family}"`,
  };
}

/** The negative control of each check. */
export const plantedBugs: Readonly<Record<Check, PlantedBug>> = {
  "right answers": { ...lossy("command"), plan: migrated("scale", "tip"), only: ["deploy", "tip"] },
  "right access": { ...unfilled, plan: migrated("scale", "debt"), only: ["deploy", "place"] },
  "right rows": {
    // The build demands no choice for `changed`.
    file: "runtime/service/machine/build/step-run.ts",
    original: "this.#stage.changed[table] !== undefined",
    mutated: "true",
    plan: migrated("scale", "price", false),
    only: ["deploy"],
  },
  "right jobs": { ...lossy("work"), plan: migrated("scale", "price"), only: ["deploy", "bill"] },
  "right events": { ...unfilled, plan: migrated("enum", "audience"), only: ["deploy", "remind"] },
  "confirmed refusals": {
    // The items of a list are not converted, so the service refuses what it should serve.
    file: "runtime/service/machine/conversions/release-step.ts",
    original: "value.map(item)",
    mutated: "value",
    plan: { edits: [{ release: 2, kind: "scale", slot: "cost", by: "conversion" }] },
    only: ["deploy", "get"],
  },
  "refused slips": {
    // Nothing compares the conversions of two branches.
    file: "runtime/shared/release/compare-records.ts",
    original: "known.changes && own.changes ?",
    mutated: "false ?",
    plan: {
      edits: [{ release: 2, kind: "scale", slot: "cost", by: "conversion" }],
      branch: { release: 2, slot: "cost", differsIn: "conversion" },
    },
    only: ["deploy", "branch"],
  },
  "right trials": {
    // A trial passes although its upgrade has failed.
    file: "runtime/run/try-upgrade.ts",
    original: "return visibleText(problem);",
    mutated: "return undefined;",
    plan: migrated("scale", "price", false),
    only: ["try-upgrade"],
  },
  "kept states": {
    // An upgrade that runs code counts as kept already.
    file: "runtime/protocol/member/version-changes.ts",
    original: "isKept ? from : undefined",
    mutated: "from",
    plan: migrated("scale", "price"),
    only: ["wrong-step"],
  },
  "lossless rollbacks": {
    // A rollback does not upgrade again.
    file: "runtime/service/machine/build/state-build.ts",
    original: "to < from && !checks.acceptsLoss",
    mutated: "false",
    plan: migrated("scale", "price"),
    only: ["deploy", "faulty-roll-back"],
  },
  "equal replays": {
    // Only the leader runs the steps.
    file: "runtime/service/machine/build/state-build.ts",
    original: "yield* tables.run();",
    mutated: "",
    plan: migrated("scale", "price"),
    only: ["replay"],
  },
  "edited conversions": {
    // A waiting job is converted when a worker takes it, and not at the upgrade.
    file: "runtime/service/machine/upgrades/service-migrator.ts",
    original: 'messages.transcoded("work", payload, to) ?? payload',
    mutated: "payload",
    plan: { edits: [{ release: 2, kind: "scale", slot: "price", by: "conversion" }] },
    only: ["edit-up"],
  },
};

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

/** Handlers of this kind read tables that a migration has yet to fill. */
function unguarded(kind: string): Edit {
  const original = "if (opensAll || isDraft) return undefined;";
  const mutated = `${original}\nif (handler.kind === "${kind}") return undefined;`;
  return { file: "runtime/service/unfilled/unfilled-data.ts", original, mutated };
}

/** Messages of this family silently lose the value of a removed field. */
function lossy(family: string): Edit {
  const original = "dropped === undefined && given[field] !== undefined";
  return {
    file: "runtime/service/conversions/release-step.ts",
    original,
    mutated: `${original} && family !== "${family}"`,
  };
}

/** The negative control of each check. */
export const plantedBugs: Readonly<Record<Check, PlantedBug>> = {
  "right answers": { ...lossy("command"), plan: migrated("scale", "tip"), only: ["deploy", "tip"] },
  "right access": { ...unguarded("rule"), plan: migrated("scale", "debt"), only: ["deploy-manual", "place"] },
  "right rows": {
    // The dry run demands no choice for `changed`.
    file: "runtime/service/unfilled/unfilled-data.ts",
    original: "!changed.has(handler.name)",
    mutated: "false",
    plan: migrated("scale", "price", false),
    only: ["deploy"],
  },
  "right jobs": { ...lossy("work"), plan: migrated("scale", "price"), only: ["deploy", "bill"] },
  "right events": { ...unguarded("timer"), plan: migrated("enum", "audience"), only: ["deploy-manual", "remind"] },
  "confirmed refusals": {
    // The items of a list are not converted, so the service refuses what it should serve.
    file: "runtime/service/conversions/release-step.ts",
    original: "value.map(item)",
    mutated: "value",
    plan: { edits: [{ release: 2, kind: "scale", slot: "cost", by: "conversion" }] },
    only: ["deploy", "get"],
  },
  "refused slips": {
    // Nothing compares the conversions of two branches.
    file: "runtime/release/compare-records.ts",
    original: "known.changes && own.changes ?",
    mutated: "false ?",
    plan: {
      edits: [{ release: 2, kind: "scale", slot: "cost", by: "conversion" }],
      branch: { release: 2, slot: "cost", differsIn: "conversion" },
    },
    only: ["deploy", "branch"],
  },
  "right trials": {
    // A trial stops before a manual upgrade.
    file: "runtime/run/try-upgrade.ts",
    original: "version !== newestVersion",
    mutated: "false",
    plan: migrated("scale", "price", false),
    only: ["try-upgrade"],
  },
};

import { Random } from "../../shared/random.ts";
import { computedKinds, type Edit, formAfter, otherKinds } from "./edits.ts";
import { History, type Plan } from "./history.ts";
import { slots, tableWith } from "./records.ts";

/** Draws three to five releases. Without `hasConversions`, the plan uses only the keys that 0.3.0 knows. */
export function randomPlan(seed: number, hasConversions: boolean): Plan {
  const random = new Random(seed);
  const isStrict = hasConversions && random.oneIn(2);
  const conversionShare = hasConversions ? random.oneOf(0.2, 0.6, 0.8, 1) : 0;
  const kinds = [...computedKinds, ...otherKinds].filter((kind) => hasConversions || kind !== "drop");
  const edits: Edit[] = [];
  const newest = random.wholeBetween(3, 5);
  for (let release = 2; release <= newest; release++) {
    const count = edits.length + random.wholeBetween(1, 4);
    while (edits.length < count) {
      // Scaling applies to the most slots, so it gets more turns.
      const kind = random.pick<Edit["kind"]>([...kinds, "scale", "scale"]);
      const by = kind !== "move" && random.happens(conversionShare) ? "conversion" : "migration";
      const needsCode = kind === "move" || computedKinds.some((computed) => computed === kind);
      const history = new History({ edits });
      const possible = Object.keys(slots)
        .map((slot): Edit => ({ release, kind, slot, ...(needsCode && { by }) }))
        .filter((edit) => isPossible(edit, history));
      const chained = possible.filter(({ slot }) => edits.some((earlier) => earlier.slot === slot));
      const edit = random.pickIfAny(chained.length > 0 && random.oneIn(2) ? chained : possible);
      if (edit !== undefined) edits.push(edit);
    }
  }
  const renamesJob = hasConversions && random.oneIn(2);
  return {
    isStrict: isStrict || (hasConversions && edits.some(showsEmptyValues)),
    skipsChanged: hasConversions,
    edits,
    ...(renamesJob && { jobRenamedIn: random.wholeBetween(2, newest) }),
  };
}

/** Without `strict`, such an edit works as in 0.3.0: old callers read an empty value, and lose their own. */
function showsEmptyValues({ kind, by }: Edit): boolean {
  return kind === "remove" || by === "migration";
}

function isPossible(edit: Edit, history: History): boolean {
  const others = history.plan.edits.filter(({ release }) => release === edit.release);
  if (others.some(({ slot }) => slot === edit.slot)) return false;
  // A table cannot have a conversion and a migration in one release.
  const table = tableWith(edit.slot);
  if (table && edit.by && others.some(({ slot, by }) => by && by !== edit.by && tableWith(slot) === table))
    return false;
  return formAfter(edit, history.form(edit.slot, edit.release - 1)) !== undefined;
}

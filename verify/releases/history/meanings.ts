/** The units and named types of amounts. They change no byte, so only the schemas and the verdicts of hawser show them. */
import type { Mark } from "./edits.ts";
import type { History } from "./history.ts";

export interface Meaning {
  readonly mark: Mark;
  readonly unit?: string | undefined;
  readonly typeName?: string | undefined;
}

export function meaningOf(history: History, slot: string, release: number): Meaning {
  const edit = history.plan.edits.findLast(
    (edit) => edit.slot === slot && edit.release <= release && (edit.kind === "scale" || edit.kind === "respell"),
  );
  if (edit === undefined) return newMeaning(history.plan.marks?.[slot] ?? "none", slot, "1");
  const former = meaningOf(history, slot, edit.release - 1);
  const suffix = `${edit.release}${history.differs(edit, "unit") ? "b" : ""}`;
  const meaning = newMeaning(edit.mark ?? former.mark, slot, suffix);
  // The named type stays, and only its unit is respelt.
  return edit.mark === "both" && former.mark === "both" ? { ...meaning, typeName: former.typeName } : meaning;
}

function newMeaning(mark: Mark, slot: string, suffix: string): Meaning {
  const typeName = `${slot.replace(/^./, (letter) => letter.toUpperCase())}Amount${suffix}`;
  return {
    mark,
    unit: mark === "unit" || mark === "both" ? `coin${suffix}` : undefined,
    typeName: mark === "type" || mark === "both" ? typeName : undefined,
  };
}

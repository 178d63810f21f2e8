/** The changes that a release can make to a slot. */
import { type Form, joined, missing, plain, renamed, scaled, split, withLabel, wrapped } from "./forms.ts";
import { DROPPED_REMARK, slotNamed, standIns } from "./records.ts";

/** A conversion or a migration carries these out. */
export const computedKinds = ["scale", "split", "merge", "wrap", "enum", "require", "backfill"] as const;
/**
 * `drop` is a removal that `dropped` declares. `move` gives the slot's table a new key, and `copy` does so while the old
 * table stays. `touch` is a migration that changes no field. `respell` gives a number another unit or named type, and keeps
 * its values.
 */
export const otherKinds = ["add", "rename", "remove", "drop", "move", "copy", "touch", "respell"] as const;

/** How a schema says what a number means. `both` is a named type that has a unit. */
export type Mark = "none" | "unit" | "type" | "both" | "time";

export interface Edit {
  readonly release: number;
  readonly kind: (typeof computedKinds)[number] | (typeof otherKinds)[number];
  readonly slot: string;
  /** A migration converts only rows. In calls and jobs, its edit removes fields and adds unrelated ones. */
  readonly by?: "conversion" | "migration";
  /**
   * `versionChanged` does the work of the migration, or its step also builds the totals anew. Default: a plain step.
   * `recounting` fits only a history whose one edit is of the price, and it has no right rollback.
   */
  readonly style?: "versionChanged" | "recounting";
  /** Whether the conversion's `up` throws for `REFUSED_AMOUNT`. */
  readonly refusesAmount?: boolean;
  /** The new mark of a respelt number. */
  readonly mark?: Mark;
  /** Whether a respelling lacks its `sameAs`. */
  readonly isSlip?: boolean;
}

/** Whether old and new callers need more than other names or a fallback. */
export function reshapes({ kind }: Edit): boolean {
  return !["add", "rename", "touch", "respell"].includes(kind);
}

/** Whether a migration, or `versionChanged` in its place, visits the slot's table. */
export function migrates({ kind, by }: Edit): boolean {
  return by === "migration" || kind === "touch";
}

export function movesRows({ kind }: Edit): boolean {
  return kind === "move" || kind === "copy";
}

/** Returns the form after the edit, or `undefined` if the edit makes no sense for the form. */
export function formAfter({ kind, slot, release, by }: Edit, form: Form): Form | undefined {
  const name = `${slot}R${release}`;
  const typeName = name.replace(/^./, (letter) => letter.toUpperCase());
  const [field] = Object.keys(form.fields);
  const types = Object.values(form.fields).join();
  const slotKind = slotNamed(slot).kind;
  const when = (applies: boolean, result: Form) => (applies ? result : undefined);
  if (field === undefined) return when(kind === "add" && slotKind === "extra", plain(name, "int"));
  switch (kind) {
    case "scale":
      return when(types === "number" || types === "int", scaled(name, 10 ** (release - 1)));
    case "split":
      return when(slotKind === "name" && types === "string", split(`${name}First`, `${name}Last`));
    case "merge":
      return when(slotKind === "name" && types === "string,string", joined(name, "+"));
    case "wrap":
      return when(slotKind !== "remark" && !types.includes("?"), wrapped(form, name, typeName));
    case "enum":
      return when(types === "boolean", { ...plain(name, typeName), types: { [typeName]: AUDIENCES } });
    case "require":
      return when(slotKind === "note" && types === "string?", plain(by === "conversion" ? field : name, "string"));
    case "backfill": {
      // In a call, the fallback of a migration's field would be a value that the author has chosen for old callers.
      const isSafe = by === "conversion" ? slotKind !== "remark" : ONLY_HANDLERS_WRITE.includes(slot);
      return when(isSafe, withLabel(form, name, standIns[slotKind]));
    }
    case "rename":
      return renamed(form, field, name);
    case "remove":
      return when(slotKind === "remark", missing(undefined));
    case "drop":
      return when(slotKind === "remark", missing(types === "string" ? DROPPED_REMARK : undefined));
    case "move":
    case "copy":
      return when(slot === "debt", form);
    case "touch":
      return when(slot === "sum", form);
    case "respell":
      return when(slotKind === "amount", form);
    case "add":
      return undefined;
  }
}

const AUDIENCES = { enum: ["Public", "Staff", "Owner"] };
const ONLY_HANDLERS_WRITE = ["sum", "debt"];

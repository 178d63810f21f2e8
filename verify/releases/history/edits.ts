/** The changes that a release can make to a slot. */
import { type Form, joined, missing, plain, renamed, scaled, split, withLabel, wrapped } from "./forms.ts";
import { DROPPED_REMARK, slotNamed, standIns } from "./records.ts";

/** A conversion or a migration carries these out. */
export const computedKinds = ["scale", "split", "merge", "wrap", "enum", "require", "backfill"] as const;
/** `drop` is a removal that `dropped` declares. `move` gives the slot's table a new key. */
export const otherKinds = ["add", "rename", "remove", "drop", "move"] as const;

export interface Edit {
  readonly release: number;
  readonly kind: (typeof computedKinds)[number] | (typeof otherKinds)[number];
  readonly slot: string;
  /** A migration converts only rows. In calls and jobs, its edit removes fields and adds unrelated ones. */
  readonly by?: "conversion" | "migration";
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
      return when(slot === "debt", form);
    case "add":
      return undefined;
  }
}

/** The name of the edit's conversion. */
export function conversionName({ slot, release }: Edit): string {
  return `${slot}To${release}`;
}

const AUDIENCES = { enum: ["Public", "Staff", "Owner"] };
const ONLY_HANDLERS_WRITE = ["sum", "debt"];

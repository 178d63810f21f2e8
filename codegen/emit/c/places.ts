import type { Shape } from "../../plan/shapes.ts";
import { member } from "./c-text.ts";
import type { Alternative, CTypes, Member } from "./value-types.ts";

/** Memory that a decoder fills. It begins as zeros. With `isBoxed` it is a pointer to a value of the shape. */
export interface Place {
  readonly text: string;
  readonly shape: Shape;
  readonly isBoxed?: boolean;
  /** The statements that mark the options and union cases on the path to this place as present. */
  readonly marks?: readonly string[];
}

export function placeOf(owner: Place, one: Member | Alternative): Place {
  const { shape, isBoxed } = one;
  return { text: member(owner.text, "constant" in one ? `as.${one.name}` : one.name), shape, isBoxed };
}

/** The place within options and unions that has a shape, if there is one. */
export function narrowed(types: CTypes, place: Place, wanted: Shape): Place | undefined {
  const key = types.key(wanted);
  if (types.key(place.shape) === key) return place;
  const { kind } = types.shapes.resolved(place.shape);
  if (place.isBoxed || (kind !== "option" && kind !== "union" && kind !== "chosen")) return undefined;
  const exact = kind === "option" ? undefined : types.caseWith(place.shape, wanted);
  const members: readonly (Member | Alternative)[] = exact === undefined ? types.members(place.shape) : [exact];
  for (const one of members) {
    const mark = member(place.text, "constant" in one ? `type = ${one.constant};` : "has_value = true;");
    const found = narrowed(types, { ...placeOf(place, one), marks: [...(place.marks ?? []), mark] }, wanted);
    if (found !== undefined) return found;
  }
  return undefined;
}

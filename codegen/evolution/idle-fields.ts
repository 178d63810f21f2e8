/**
 * A flag or length is idle if only fields of other versions use it. It is not a property of the message, and has only
 * one valid value. A new field can therefore remove an old one from a frozen version's message, although no definition
 * of that version has changed.
 */
import { fieldsOf, isProperty, sequencesOf } from "../model/measure.ts";
import type { Part, VersionModel } from "../model/model.ts";
import { isInVersion } from "../plan/fields.ts";
import { referencesWithin } from "../plan/references.ts";
import { child } from "../schema/schema-source.ts";
import { inLongForm } from "../schema/vocabulary.ts";
import type { Place } from "./findings.ts";

export interface PlacedField {
  readonly place: Place;
  readonly part: Part;
  readonly isIdle: boolean;
}

/** The labels of a version's idle fields, such as `client.Set.isOn`. */
export function idleLabels(version: VersionModel): readonly string[] {
  return givenOrIdle(version)
    .flatMap(({ place, isIdle }) => (isIdle ? [inLongForm(place.label)] : []))
    .toSorted();
}

/** The fields of a version that programs set, and the idle ones. */
export function givenOrIdle({ families, types }: VersionModel): readonly PlacedField[] {
  const owners = [
    ...families.map(({ name, frame }) => ({ name, step: frame, members: child("/messages", name) })),
    ...types.map(({ name, kind, step }) => ({
      name,
      step,
      members: kind === "struct" ? undefined : `${child("/types", name)}/cases`,
    })),
  ];
  return owners.flatMap(({ name: owner, step, members }) =>
    (members === undefined && step.kind === "sequence" ? [step] : sequencesOf(step)).flatMap((sequence) => {
      const member = sequence.type?.name ?? "";
      const [label, pointer] =
        members === undefined
          ? [owner, `${child("/types", owner)}/struct`]
          : [`${owner}.${member}`, `${child(members, member)}/fields`];
      const parts = fieldsOf(sequence).filter((part) => isInVersion(part) && part.place === undefined);
      const used = referencesWithin(fieldsOf(sequence).filter(isInVersion));
      return parts.flatMap((part) => {
        const { name = "", role } = part;
        const isIdle = role?.kind === "used" && !used.has(name);
        const place = { label: `${label}.${name}`, pointer: child(pointer, name) };
        return isIdle || isProperty(part) ? [{ place, part, isIdle }] : [];
      });
    }),
  );
}

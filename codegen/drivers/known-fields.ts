import { type Known, knownAs } from "../interpret/names.ts";
import type { Value, ValueRecord } from "../interpret/value.ts";
import { fieldsOf } from "../model/measure.ts";
import type { Part, SequenceStep, VersionModel } from "../model/model.ts";

/** The fields to which the values in a message or struct can refer: its own, its tag, and those around it. */
export function knownFields(
  value: ValueRecord,
  step: SequenceStep,
  outer: ReadonlyMap<string, Known>,
  all: VersionModel,
): ReadonlyMap<string, Known> {
  // A field hides a part of the header that has the same name, such as `version`.
  const visible = new Map(fieldsOf(step).map((part) => [part.name, part]));
  const own = [...visible.values()].flatMap(({ name = "", role, step: type }) => {
    const given = role?.kind === "constant" ? (role.value as Value) : value[name];
    return given === undefined ? [] : [[name, knownAs(given, type, all)] as const];
  });
  return new Map([...outer, ...own]);
}

/** Whether a field without a value is absent. It has its default instead if the version lacks it and the message does not name it. */
export function isAbsent(part: Part, owner: ValueRecord, version: number): boolean {
  const { name = "", step, since, removed = Number.POSITIVE_INFINITY } = part;
  // With `elsewhere: absent` a default applies only to the versions before `since`.
  if (part.isAbsentElsewhere && version >= removed) return true;
  return step.kind === "optional" && (Object.hasOwn(owner, name) || (since <= version && version < removed));
}

import type { Case, Part } from "./model.ts";

/**
 * A length or count in the head of a frame belongs to all messages of the family, but some have nothing that it could count. It is 0
 * there, as the length of a key in memcached's messages without one.
 */
export function withoutUnusedLengths(cases: readonly Case[], head: ReadonlySet<string>): Case[] {
  const lengths = new Set(
    cases.flatMap(({ step }) =>
      partsOf(step)
        .filter(isLength)
        .map(({ name }) => name),
    ),
  );
  return cases.map((one) => {
    if (one.step.kind !== "sequence") return one;
    const parts = one.step.parts.map((part): Part => {
      const isUnused =
        part.role === undefined && part.name !== undefined && head.has(part.name) && lengths.has(part.name);
      return isUnused ? { ...part, role: { kind: "constant", value: 0 } } : part;
    });
    return { ...one, step: { ...one.step, parts } };
  });
}

function partsOf(step: Case["step"]): readonly Part[] {
  return step.kind === "sequence" ? step.parts : [];
}

/** Flags are used too, but say something on their own. */
function isLength({ role, step }: Part): boolean {
  return role?.kind === "used" && !(step.kind === "number" && step.value === "boolean");
}

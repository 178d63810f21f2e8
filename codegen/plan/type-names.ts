import { baseOf, typeNamed } from "../model/measure.ts";
import type { Step, VersionModel } from "../model/model.ts";
import { isRecursive } from "../model/recursion.ts";

/**
 * The name of the type that determines a step's bytes. For an alias of a struct or union, this is the struct or union.
 */
export function ownerName(step: Step, version: VersionModel): string | undefined {
  if (step.kind !== "named") return undefined;
  const { kind } = baseOf(step, version);
  const inner =
    kind === "sequence" || kind === "choice" ? ownerName(typeNamed(step.name, version).step, version) : undefined;
  return inner ?? step.name;
}

/**
 * The named type whose functions read and write a value, if that type determines the bytes. Other values get their own
 * functions. The list in `Tree: sized<u8, list<rest, Tree>>` is an exception: it uses the functions of its type,
 * because planning would otherwise never end.
 */
export function functionsOwner(step: Step, version: VersionModel): string | undefined {
  if (step.kind !== "list") return step.checks === undefined ? ownerName(step, version) : undefined;
  let owners = ownersOfLists.get(version);
  if (owners === undefined) {
    const content = (inner: Step): Step => (inner.kind === "scope" ? content(inner.step) : inner);
    const recursive = version.types.filter(({ name }) => isRecursive(name, version));
    owners = new Map(recursive.map((type) => [content(type.step), type.name]));
    ownersOfLists.set(version, owners);
  }
  return owners.get(step);
}

const ownersOfLists = new WeakMap<VersionModel, ReadonlyMap<Step, string>>();

/** The name of the enum that a step refers to, if it is one. */
export function enumNameOf(step: Step, version: VersionModel): string | undefined {
  if (step.kind !== "named") return undefined;
  const type = typeNamed(step.name, version);
  return type.kind === "enum" ? type.name : enumNameOf(type.step, version);
}

import type { Step, VersionModel } from "../model/model.ts";
import { answeringFamilies, callKinds } from "../model/service-model.ts";
import { stepsIn } from "../model/step-search.ts";
import { type Comparison, earlierFormHint, renameHint } from "./comparison.ts";
import type { Place } from "./findings.ts";

/**
 * The hint for a renamed message, field, case or enum value. A service also has these names in its routes, its JSON and
 * its stored jobs, so recompiling programs is not enough there.
 */
export function memberRenameHint(comparison: Comparison, place: Place, oldName: string): string {
  const { after } = comparison;
  const isService = Object.values(after.projection.flows).some(({ ask }) =>
    callKinds.some((kind) => Object.hasOwn(after.projection.messages[kind] ?? {}, ask)),
  );
  const harm = isService ? harmOf(after.version, place, oldName) : undefined;
  if (harm === undefined) return renameHint(oldName);
  if (/\/(fields|struct)\/\w+$/.test(place.pointer))
    return `${harm}; ${earlierFormHint(comparison, `name: ${oldName}`)}`;
  return `${harm}; keep ${oldName}, or allow it with --allow-source`;
}

function harmOf(version: VersionModel, { pointer }: Place, name: string): string | undefined {
  const [, section, owner = "", ...rest] = pointer.split("/");
  const isInJson = section === "types" ? typesInJson(version).has(owner) : familiesInJson.includes(owner);
  if (!isInJson) return undefined;
  if (rest.at(-2) === "fields" || rest.at(-2) === "struct") return `JSON callers lose the field "${name}"`;
  if (section === "types") return `JSON callers lose the value "${name}"`;
  if (owner === "command") return `HTTP callers lose the route /commands/${name}`;
  if (owner === "query") return `HTTP callers lose the routes /queries/${name} and /watch/${name}`;
  if (owner !== "work") return `JSON callers lose the type "${name}"`;
  return `workers lose the route /work/${name}, and jobs that wait as ${name} must end before the release`;
}

/** The named types that calls and their answers use. */
function typesInJson({ families, types }: VersionModel): ReadonlySet<string> {
  const names = new Set<string>();
  const visit = (step: Step): void => {
    if (step.kind === "named") names.add(step.name);
    for (const inner of stepsIn(step)) visit(inner);
  };
  for (const { name, frame } of families) if (familiesInJson.includes(name)) visit(frame);
  for (const name of names) for (const type of types) if (type.name === name) visit(type.step);
  return names;
}

const familiesInJson: readonly string[] = Object.entries(answeringFamilies).flat();

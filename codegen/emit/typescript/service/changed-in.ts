import type { Model, Step, VersionModel } from "../../../model/model.ts";

/** The versions in which one of these messages may have other bytes than in the version before, apart from the version's number. */
export function changedIn({ versions }: Model, family: string, messages: readonly string[]): readonly number[] {
  const layouts = versions.map((version) => layoutOf(version, family, messages));
  return versions.filter((_, at) => at > 0 && layouts[at] !== layouts[at - 1]).map(({ number }) => number);
}

/** The steps of their frames as text, with those of all types that they use. */
function layoutOf({ families, types, number }: VersionModel, family: string, messages: readonly string[]): string {
  const used = new Set<string>();
  const frame = families.find(({ name }) => name === family)?.frame;
  const isOwn = ({ step }: { readonly step: Step }) =>
    step.kind === "sequence" && messages.includes(step.type?.name ?? "");
  const textOf = (step: Step | undefined) =>
    JSON.stringify(step, (key, value) => {
      if (key === "doc" || key === "lacking" || value?.kind === "version") return undefined;
      if (typeof value === "bigint") return String(value);
      if (value?.kind === "named") used.add(value.name);
      // A checksum may cover the number of the version.
      if (value?.kind === "check") return number;
      return key === "cases" && value.some(isOwn) ? value.filter(isOwn) : value;
    });
  const texts = [textOf(frame)];
  for (const name of used) texts.push(textOf(types.find((type) => type.name === name)?.step));
  return texts.join();
}

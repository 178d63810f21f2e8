import { digestOf } from "../../../evolution/canonical-json.ts";
import type { Model, Step, VersionModel } from "../../../model/model.ts";
import { answeringFamilies, type CallKind, callsOf } from "../../../model/service-model.ts";
import { messagesIn } from "../../../plan/frame-parts.ts";

/** The versions in which one of these messages may have other bytes than in the version before, apart from the version's number. */
export function changedIn({ versions }: Model, family: string, messages: readonly string[]): readonly number[] {
  const layouts = versions.map((version) => layoutOf(version, family, messages));
  return versions.filter((_, at) => at > 0 && layouts[at] !== layouts[at - 1]).map(({ number }) => number);
}

/** For each call or server request of a version: a number that changes with its layout, and with those of its answers. */
export function layoutDigests(
  model: Model,
  version: VersionModel,
  kind: CallKind | "serverRequest",
): Readonly<Record<string, number>> {
  const family = version.families.find(({ name }) => name === kind);
  const calls = callsOf(model);
  const digests = (family === undefined ? [] : messagesIn(version, family)).map(({ type: { name } }) => {
    const { answers = [], refusals = [] } = calls.find((call) => call.kind === kind && call.ask.name === name) ?? {};
    const names = [...answers, ...refusals].map((answer) => answer.name);
    const answering = kind === "serverRequest" ? "" : layoutOf(version, answeringFamilies[kind], names, PROSE);
    const digest = digestOf([version.number, layoutOf(version, kind, [name], PROSE), answering]);
    return [name, Number.parseInt(digest.slice(-8), 16)];
  });
  return Object.fromEntries(digests);
}

/** What an edit may change while clients go on. */
const PROSE = ["example", "deprecated", "unit", "notation", "since", "removed", "earlier", "heldAs", "olderAs"];

/** The steps of their frames as text, with those of all types that they use. */
function layoutOf(
  { families, types, number }: VersionModel,
  family: string,
  messages: readonly string[],
  ignored: readonly string[] = [],
): string {
  const used = new Set<string>();
  const frame = families.find(({ name }) => name === family)?.frame;
  const isOwn = ({ step }: { readonly step: Step }) =>
    step.kind === "sequence" && messages.includes(step.type?.name ?? "");
  const textOf = (step: Step | undefined) =>
    JSON.stringify(step, (key, value) => {
      if (key === "doc" || key === "lacking" || ignored.includes(key) || value?.kind === "version") return undefined;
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

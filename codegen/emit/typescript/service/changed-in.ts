import { frameOf } from "../../../model/frame.ts";
import type { Case, Model, NumberName, Part, Step, VersionModel } from "../../../model/model.ts";
import { stepSearch } from "../../../model/step-search.ts";
import { familyIn } from "../../../plan/frame-parts.ts";

/** The versions in which one of these messages may have other bytes than in the version before, apart from the version's number. */
export function changedIn({ versions }: Model, family: string, messages: readonly string[]): readonly number[] {
  const stepsIn = (version: VersionModel) =>
    messages.map((name) => frameOf(familyIn(version, family)).messages.get(name)?.step);
  const first = versions.findIndex((version) => stepsIn(version).some((step) => step !== undefined));
  const changes = versions.filter((version, at) => {
    const previous = versions[at - 1];
    if (previous === undefined || at < first) return false;
    const [before, after] = [stepsIn(previous), stepsIn(version)];
    const isShared = after.every((step, index) => step === before[index] && !(step && hasChecksum(step, version)));
    if (isShared && after.some((step) => step !== undefined)) return false;
    return layoutOf(previous, family, messages) !== layoutOf(version, family, messages);
  });
  return changes.map(({ number }) => number);
}

const hasChecksum = stepSearch(
  (step) => step.kind === "sequence" && step.parts.some(({ role }) => role?.kind === "check"),
);

/** The versions that only add fields, enum values or cases to these messages. Each can encode all messages of the version before. */
export function extendedIn(model: Model, family: string, messages: readonly string[]): readonly number[] {
  return changedIn(model, family, messages).filter((added) => {
    const [before, after] = model.versions
      .filter(({ number }) => number === added - 1 || number === added)
      .map((version) => layoutOf(version, family, messages, added));
    return before === after;
  });
}

/** The steps of their frames as text, with those of all types that they use. It leaves out the additions of the version `added`. */
function layoutOf(
  { families, types, number }: VersionModel,
  family: string,
  messages: readonly string[],
  added?: number,
): string {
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
      if (key === "cases" && value.some(isOwn)) return value.filter(isOwn);
      if (added === undefined) return value;
      // An addition may overflow a length that counts its bytes.
      if (value?.kind === "scope" || value?.kind === "length" || (value?.kind === "choice" && value.size))
        return number;
      // An unknown value of an older message may have the number of a new one.
      if (value?.keepsUnknown) return number;
      return Array.isArray(value) ? withoutAdditions(key, value, added) : value;
    });
  const texts = [textOf(frame)];
  for (const name of used) texts.push(textOf(types.find((type) => type.name === name)?.step));
  return texts.join();
}

function withoutAdditions(key: string, items: readonly unknown[], added: number): readonly unknown[] {
  if (key === "parts") return (items as Part[]).filter((part) => part.since !== added || !fitsOlderValues(part));
  if (key === "names") return (items as NumberName[]).filter(({ since }) => since !== added);
  if (key !== "cases") return items;
  return (items as Case[]).filter(({ step }) => step.kind !== "sequence" || step.type?.since !== added);
}

/** Whether a new part can be encoded, whatever the other parts hold. */
function fitsOlderValues({ step, default: fallback }: Part): boolean {
  const own = step.kind === "lacking" ? step.step : step;
  return !refersToPart(own) && (own.kind === "optional" || fallback !== undefined);
}

function refersToPart(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  const { kind, outer } = value as { readonly kind?: string; readonly outer?: readonly string[] };
  return kind === "part" || outer !== undefined || Object.values(value).some(refersToPart);
}

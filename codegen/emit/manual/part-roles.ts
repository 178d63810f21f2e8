import { deciderText, type Values } from "../../model/conditions.ts";
import { escapedUtf8, isUtf16 } from "../../model/encodings.ts";
import { baseOf, endsAtZero } from "../../model/measure.ts";
import type { Decider, Extent, NumberStep, Part, Presence, Scale, ScopeStep, Step } from "../../model/model.ts";
import { unusedNumber } from "../../model/unused-lengths.ts";
import { code, joined, type Lines, type Phrase } from "./block.ts";
import { checksumLines } from "./checksum-lines.ts";
import type { ManualSource } from "./manual-source.ts";
import { constantText } from "./notation.ts";
import { byteCount } from "./sizes.ts";

/** Describes a computed part's role, a value's presence condition, and other facts that its type does not show. */
export function roleLines(part: Part, siblings: readonly Part[], source: ManualSource): Lines {
  const { step } = part;
  const inner = baseOf(step.kind === "optional" ? step.step : step, source.model.all);
  return [
    ...ownRole(part, siblings, source),
    ...(step.kind === "optional" ? presenceLines(step.by, siblings, source) : []),
    ...(inner.kind === "bytes" && inner.fill !== undefined ? [["filled up with ", code(hexByte(inner.fill))]] : []),
    ...(inner.kind === "bytes" && endsAtZero(inner)
      ? [["ends at its first ", code(isUtf16(inner.encoding) ? "00 00" : "00")]]
      : []),
    ...formLines(inner),
    ...(inner.kind === "number" ? varintLines(inner) : []),
    ...(inner.kind === "function" ? [["read and written by the function ", code(inner.name)]] : []),
  ];
}

/** What the notation of a type does not say about its bytes. */
export function formLines(step: Step): Lines {
  if (step.kind === "padding" && step.isKept) return [["its bytes are kept, so they need not be zeros"]];
  if (step.kind === "scope" && step.trimmed !== undefined) return [[trimmedText(step.trimmed)]];
  if (step.kind !== "bytes" || step.encoding === undefined) return [];
  return [
    ...(isUtf16(step.encoding) && step.extent.kind === "stop" ? [["ends with a code unit ", code("00 00")]] : []),
    step.encoding === escapedUtf8
      ? ["in UTF-8, but other bytes are kept"]
      : ["in ", code(step.encoding), ", not in UTF-8"],
  ];
}

export function trimmedText({ size, bytesMin }: NonNullable<ScopeStep["trimmed"]>): string {
  const least = bytesMin === 0 ? "" : `, but writes at least ${byteCount(bytesMin)}`;
  return `an encoder leaves out the zeros at its end${least}; a decoder adds zeros up to ${byteCount(size)}`;
}

/** The forms of a varint that decoders refuse. */
export function varintLines({ bytesMax, isShortest }: NumberStep): Lines {
  return [
    ...(bytesMax === undefined ? [] : [[`takes at most ${byteCount(bytesMax)}`]]),
    ...(isShortest ? [["only the shortest form of a number is valid"]] : []),
  ];
}

function hexByte(byte: number): string {
  return byte.toString(16).padStart(2, "0");
}

function ownRole({ name = "", role, step: own }: Part, siblings: readonly Part[], source: ManualSource): Lines {
  switch (role?.kind) {
    case "constant":
      if (role.isVersion) return [["the number of the version"]];
      return [["always ", code(constantText(role.value))]];
    case "length":
      return [scaledPhrase(role.scale, ["the bytes that follow"])];
    case "check":
      return checksumLines(role);
    case "used": {
      const isAlways = siblings.some(({ step }) => isCountedBy(name, baseOf(step, source.model.all)));
      const uses = siblings.flatMap((sibling) => useLines(name, sibling, source));
      const base = baseOf(own, source.model.all);
      if (isAlways || uses.length === 0 || (base.kind === "number" && base.value === "boolean")) return uses;
      return [...uses, [`${unusedNumber(name, siblings, source.model.all)} where it counts nothing`]];
    }
    default:
      return [];
  }
}

/** Describes how a later part uses an earlier one. */
function useLines(name: string, { name: user = "", step }: Part, { model }: ManualSource): Lines {
  const lines: Phrase[] = [];
  if (step.kind === "optional" && step.by.kind === "part" && step.by.part === name)
    lines.push(["whether there is ", code(user)]);
  const visit = (inner: Step, what: Phrase): void => {
    const extent = extentOf(inner);
    const unit = inner.kind === "list" ? "the entries of " : "the bytes of ";
    if (extent?.kind === "part" && extent.part === name) lines.push(scaledPhrase(extent.scale, [unit, ...what]));
    if (inner.kind === "optional" || inner.kind === "scope") visit(inner.step, what);
    if (inner.kind === "list") visit(inner.item, ["each of ", ...what]);
  };
  visit(step.kind === "named" ? baseOf(step, model.all) : step, [code(user)]);
  return lines;
}

function isCountedBy(name: string, step: Step): boolean {
  const extent = extentOf(step);
  return extent?.kind === "part" && extent.part === name;
}

function extentOf(step: Step): Extent | undefined {
  return step.kind === "bytes" || step.kind === "list" || step.kind === "scope" ? step.extent : undefined;
}

/** Describes a length with a scale, where `size = number * times - more`. */
function scaledPhrase({ times, more }: Scale, counted: Phrase): Phrase {
  const difference = more === 0 ? [] : [more > 0 ? `${more} more than ` : `${-more} less than `];
  return times === 1 ? [...difference, ...counted] : [`${times} times the number is `, ...difference, ...counted];
}

function presenceLines(by: Presence, siblings: readonly Part[], source: ManualSource): Lines {
  if (by.kind === "prefix") return [];
  if (by.kind === "rest") return [["there if any bytes are left"]];
  const earlier = decidingStep(by, siblings);
  const base = earlier && baseOf(earlier, source.model.all);
  const start: Phrase = ["there if ", code(deciderText(by)), " is "];
  if (by.is !== undefined) return [[...start, ...(by.isNot ? ["not "] : []), ...plainsPhrase(by, earlier, source)]];
  return [[...start, base?.kind === "number" && base.value === "boolean" ? "set" : "not 0"]];
}

export function decidingStep({ part, decider }: Decider, siblings: readonly Part[]): Step | undefined {
  return decider ?? siblings.find(({ name }) => name === part)?.step;
}

/** `1 or 2 or 5 to 9`, with the names that an enum has for them. */
export function plainsPhrase(
  { is = [], ranges = [] }: Values,
  step: Step | undefined,
  { model }: ManualSource,
): Phrase {
  const base = step && baseOf(step, model.all);
  const names = base?.kind === "number" ? (base.names ?? []) : [];
  return joined(
    [
      ...is.map((plain): Phrase => [code(names.find(({ number }) => number === plain)?.name ?? String(plain))]),
      ...ranges.map(({ min, max }): Phrase => [code(String(min)), " to ", code(String(max))]),
    ],
    " or ",
  );
}

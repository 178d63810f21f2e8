import { answerFamilies, askFamilies, familiesInModel } from "../../model/flow-messages.ts";
import { type VersionPlace, versionPlaceOf } from "../../model/header-version.ts";
import { byteCount } from "../../model/max-size.ts";
import { baseOf, sequencesOf } from "../../model/measure.ts";
import type { Family, Model, NamedType, Part, VersionModel } from "../../model/model.ts";
import { isRecursive } from "../../model/recursion.ts";
import { wireNumberOf } from "../../plan/frame-header.ts";
import { constantBytes } from "../constant-bytes.ts";
import { type LuaTable, luaBytes } from "./lua-text.ts";
import { firstSentence, StepTables } from "./step-tables.ts";

/** The model as Lua tables, which the dissector reads frames by. */
export function schemaTable(model: Model): LuaTable {
  const { protocol, versions, all, flows, maxSize, line, openings } = model;
  const familiesOf = familiesInModel(model);
  const place = versionPlaceOf(model);
  return {
    name: protocol,
    magic: luaBytes(openingBytes(model)),
    is_little: all.byteOrder === "little" || undefined,
    frame_bytes_max: maxSize === undefined ? undefined : byteCount(maxSize),
    line: line && {
      kind: line.kind,
      delimiter: line.kind === "delimiter" ? luaBytes(Uint8Array.from(line.bytes)) : undefined,
    },
    openings,
    version_place: place && placeTable(place, versions),
    flows: Object.values(flows).map(
      ({ ask, answer, last = answer, lastWhen, refusal = [], match, cancel, failure }) => ({
        ask: `${askFamilies(ask, familiesOf)[0]}/${ask}`,
        // The dissector pairs a request with one answer, so it takes those that can be the last of several.
        answer: [...answer.filter((name) => lastWhen || [...last, ...refusal].includes(name)), cancel?.answer, failure]
          .filter((name) => name !== undefined)
          .map((name) => `${answerFamilies(name, ask, familiesOf)[0]}/${name}`),
        match,
      }),
    ),
    labels: Object.fromEntries(all.types.flatMap((type) => labelsOf(type))),
    versions: versions.map((version) => versionTable(version)),
  };
}

function placeTable({ offset, word, shift, bits }: VersionPlace, versions: readonly VersionModel[]): LuaTable {
  const isLittle = word.order === "little" || undefined;
  return { offset, size: word.bits / 8, is_little: isLittle, shift, bits, numbers: versions.map(wireNumberOf) };
}

function versionTable(version: VersionModel): LuaTable {
  const { number, trailing, families, types } = version;
  const steps = new StepTables(version);
  return {
    number,
    trailing,
    families: families.map((family) => familyTable(family, steps)),
    types: Object.fromEntries(
      types.map((type) => [type.name, typeTable(type, steps, isRecursive(type.name, version))]),
    ),
  };
}

function familyTable({ name, frame, held }: Family, steps: StepTables): LuaTable {
  return { name, frame: steps.step(frame), held: held && steps.step(held) };
}

function typeTable(
  { kind, name, doc, unit, as, depth, step }: NamedType,
  steps: StepTables,
  isInCycle: boolean,
): LuaTable {
  const notes = kind === "alias" ? { doc: firstSentence(doc), unit, as } : {};
  return { kind, name, ...notes, depth, is_recursive: isInCycle || undefined, step: steps.step(step) };
}

/** The names of an enum's values or a union's cases in all versions, so that a number is named even where it is refused. */
function labelsOf({ name, step }: NamedType): readonly (readonly [string, LuaTable])[] {
  if (step.kind === "number" && step.names !== undefined)
    return [[name, Object.fromEntries(step.names.map((one) => [one.number, one.name]))]];
  if (step.kind !== "choice") return [];
  const cases = step.cases.flatMap((one) =>
    sequencesOf(one.step).flatMap(({ type }) => one.is.map((tag) => [tag, type?.name] as const)),
  );
  return [[name, Object.fromEntries(cases)]];
}

/** The bytes that begin every frame of a protocol, whatever its version and family. */
function openingBytes({ versions }: Model): Uint8Array {
  const openings = versions.flatMap((version) =>
    version.families.map(({ frame }) => leadingBytes(frame.parts, version)),
  );
  const [first = []] = openings;
  const length = first.findIndex((byte, index) => openings.some((other) => other[index] !== byte));
  return Uint8Array.from(length === -1 ? first : first.slice(0, length));
}

/** Bytes up to the first part that can differ between frames. */
function leadingBytes(parts: readonly Part[], version: VersionModel): readonly number[] {
  const bytes: number[] = [];
  for (const { role, step } of parts) {
    const found = role?.kind === "magic" ? Buffer.from(role.value) : constantPart(role, step, version);
    if (found === undefined) break;
    bytes.push(...found);
  }
  return bytes;
}

function constantPart(role: Part["role"], step: Part["step"], version: VersionModel): Uint8Array | undefined {
  if (role?.kind !== "constant") return undefined;
  const base = baseOf(step, version);
  if (base.kind === "bytes" && base.extent.kind === "fixed") return constantBytes(role.value);
  if (base.kind !== "number" || base.coding !== "fixed" || base.bits % 8 !== 0) return undefined;
  if (typeof role.value !== "number" && typeof role.value !== "bigint") return undefined;
  const digits = BigInt.asUintN(base.bits, BigInt(role.value)).toString(16);
  const bytes = Buffer.from(digits.padStart(base.bits / 4, "0"), "hex");
  return base.order === "little" ? bytes.reverse() : bytes;
}

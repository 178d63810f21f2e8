import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { anyRefusal, type Case as DriverCase } from "../../../codegen/drivers/driver.ts";
import { withDefaults } from "../../../codegen/drivers/with-defaults.ts";
import { goldenVectors } from "../../../codegen/emit/vectors/golden-vectors.ts";
import { refusedVectors } from "../../../codegen/emit/vectors/refused-vectors.ts";
import { unencodableVectors } from "../../../codegen/emit/vectors/unencodable-vectors.ts";
import type { OwnFunctions } from "../../../codegen/interpret/functions.ts";
import { loadFunctions } from "../../../codegen/interpret/load-functions.ts";
import { NotEncodable } from "../../../codegen/interpret/number-form.ts";
import { readFrame } from "../../../codegen/interpret/read-frame.ts";
import { isList, isRecord, type Value, type ValueRecord, valueOfJson } from "../../../codegen/interpret/value.ts";
import { writeFrame } from "../../../codegen/interpret/write-frame.ts";
import type { Family, VersionModel } from "../../../codegen/model/model.ts";
import { hasPadding, stepSearch } from "../../../codegen/model/step-search.ts";
import { frameSizeMax } from "../../../codegen/plan/encoder-rules.ts";
import { isVersioned } from "../../../codegen/plan/frame-parts.ts";
import { WireError } from "../../../runtime/wire/index.ts";
import { type BuiltCodec, buildCodec } from "../../../test/support/build-codec.ts";
import { tries } from "../../../test/support/effort.ts";
import { otherSteps, protocolFrames, protocolNames } from "../../../test/support/protocol-frames.ts";
import { RandomMessages } from "../../../test/support/random-message.ts";
import { parseVectors } from "../vector-files.ts";
import { type CheckedSchema, root } from "./schemas.ts";

/** The columns of the table. */
export type Column = "vectors" | "rejected" | "written" | "unwritable" | "random";

/** A case of a driver, with its place in the report. */
export interface Case extends DriverCase {
  readonly id: string;
  readonly columns: readonly Column[];
}

export interface SchemaCases {
  readonly cases: readonly Case[];
  readonly codecs: ReadonlyMap<string, BuiltCodec>;
  /** Random messages that break the schema, as the encoder and the interpreter agree. */
  readonly skipped: number;
  /** Random messages about which they disagree. */
  readonly failures: readonly string[];
}

/** Makes the cases of a schema: its vectors, frames from specifications, and what the codec for TypeScript does with random messages. */
export async function casesOf(schema: CheckedSchema, folder: string, random: () => number): Promise<SchemaCases> {
  const codecs = await buildCodec(schema.document, folder, join(root, dirname(schema.file)));
  const { file, model } = schema;
  const functions = model.functions === undefined ? {} : await loadFunctions(join(root, file), model.functions);
  const { cases: drawn, refused } = randomCases(schema, codecs, random);
  const failures = refused
    .filter((one) => isValid(one, schema, functions))
    .map(
      ({ family, message, error }) => `${file} ${family.name}: a valid ${message["type"]} is refused: ${error.message}`,
    );
  const cases = [...vectorsOf(schema, functions), ...(await framesOf(schema)), ...givenCases(schema, codecs), ...drawn];
  return { cases, codecs, skipped: refused.length - failures.length, failures };
}

/** Whether the interpreter writes a message that the encoder has refused, and reads the same one back. */
function isValid(
  { family, version, message, error }: RefusedMessage,
  { document, model }: CheckedSchema,
  functions: OwnFunctions,
): boolean {
  // The interpreter checks constraints when it reads, so it knows nothing of `check: encode`.
  const isConstraint = error.code === "ERR_WIRE_OUT_OF_RANGE" || error.message.includes("a string like");
  if (error.code === "ERR_WIRE_NOT_IN_VERSION" || (isConstraint && hasEncoderChecks(document))) return false;
  // The interpreter also does not check the length prefix of a nested message with padding.
  const holdsPadding = family.held !== undefined && hasPadding(family.held, version);
  if (holdsPadding && error.message.includes("its prefix can say at most")) return false;
  try {
    const { bytes } = writeFrame(version, family.name, message, functions);
    if (bytes.length > (frameSizeMax(model) ?? Infinity)) return false;
    const { value } = readFrame(bytes, model, family.name, functions);
    return (
      value !== undefined && isDeepStrictEqual(plain(withDefaults(model, version, family.name, value)), plain(message))
    );
  } catch (problem) {
    if (problem instanceof NotEncodable) return false;
    throw problem;
  }
}

/** The messages and frames that come with a schema, each with the verdict of the codec for TypeScript. */
function givenCases(
  { model, messages = [], frames = [], isRounded = false }: CheckedSchema,
  codecs: ReadonlyMap<string, BuiltCodec>,
): readonly Case[] {
  const [family] = model.all.families as [Family];
  const read = frames.map((frame): Case => {
    const found = outcome(() => codecs.get(family.name)?.decode(frame) as ValueRecord);
    const common = { id: Buffer.from(frame).toString("hex"), family, version: undefined, frame };
    return found instanceof WireError
      ? { ...common, columns: ["rejected"], refusal: found }
      : { ...common, columns: ["written"], message: found };
  });
  const written = messages.map((message): Case => {
    const frame = outcome(() => codecs.get(family.name)?.encode(message, 1).slice() ?? new Uint8Array());
    const common = { id: JSON.stringify(message), family, version: undefined, message };
    return frame instanceof WireError
      ? { ...common, columns: ["unwritable"], refusal: frame }
      : { ...common, columns: ["written"], frame, encodeOnly: isRounded };
  });
  return [...read, ...written];
}

function vectorsOf({ model }: CheckedSchema, functions: OwnFunctions): readonly Case[] {
  return model.versions.flatMap((version) => {
    const common = ({ id, family }: { readonly id: string; readonly family: string }) => {
      return {
        id,
        family: familyOf(model.all.families, family),
        version: isVersioned(model) ? version.number : undefined,
      };
    };
    const golden = goldenVectors(model, version, functions).map((vector): Case => {
      const { id, hex, message, decodeOnly = false } = vector;
      const columns = decodeOnly ? (["vectors"] as const) : (["vectors", "written"] as const);
      const given = { frame: Buffer.from(hex, "hex"), message: valueOfJson(message) as ValueRecord };
      return { ...common(vector), ...given, columns, decodeOnly, isVaried: !id.includes("/") };
    });
    const refused = refusedVectors(model, version, functions).map((vector): Case => {
      return { ...common(vector), columns: ["rejected"], frame: Buffer.from(vector.hex, "hex"), refusal: vector };
    });
    const unencodable = unencodableVectors(model, version, functions).map((vector): Case => {
      const message = valueOfJson(vector.message) as ValueRecord;
      return { ...common(vector), columns: ["unwritable"], message, refusal: anyRefusal };
    });
    return [...golden, ...refused, ...unencodable];
  });
}

/** The frames that specifications show. */
async function framesOf({ file, model }: CheckedSchema): Promise<readonly Case[]> {
  const name = [...protocolNames, otherSteps].find((one) => file.endsWith(`/${one}.yaml`));
  if (name === undefined) return [];
  const { frames } = await protocolFrames(name);
  return frames.map(({ name: id, family, bytes, message }) => ({
    ...{ id, family: familyOf(model.all.families, family), version: undefined, frame: bytes },
    columns: ["vectors", "written"],
    message: parseVectors<ValueRecord>(JSON.stringify(message)),
  }));
}

interface RefusedMessage {
  readonly family: Family;
  readonly version: VersionModel;
  readonly message: ValueRecord;
  readonly error: WireError;
}

function randomCases(
  { model, randomMessages: count }: CheckedSchema,
  codecs: ReadonlyMap<string, BuiltCodec>,
  random: () => number,
): { readonly cases: readonly Case[]; readonly refused: readonly RefusedMessage[] } {
  const cases: Case[] = [];
  const refused: RefusedMessage[] = [];
  for (const family of model.all.families) {
    const codec = codecs.get(family.name);
    if (codec === undefined) throw new Error(`the codec has no ${family.name}`);
    for (const version of model.versions) {
      const [any, short] = [new RandomMessages(random, version), new RandomMessages(random, version, shortSizes)];
      const common = { family, version: isVersioned(model) ? version.number : undefined };
      for (let index = 0; index < count / model.versions.length; index++) {
        // Long texts and lists would take most of the time.
        const message = (index % 10 === 0 || index < closelyMax ? any : short).message(family.name) as ValueRecord;
        const frame = outcome(() => codec.encode(message, version.number).slice());
        // A random size can be too large for its length prefix, and a random string can break a pattern.
        if (frame instanceof WireError) {
          refused.push({ family, version, message, error: frame });
          continue;
        }
        const columns = ["random"] as const;
        if (index >= closelyMax) {
          // A spread is slow, and nearly all cases come this way.
          cases.push({ family, version: common.version, id: `random ${index}`, columns, frame });
          continue;
        }
        const read = codec.decode(frame) as ValueRecord;
        cases.push({ ...common, id: `random ${index}`, columns, frame, message: read, isVaried: index < variedMax });
        for (const other of model.versions.filter((one) => one !== version))
          cases.push(...movedCases(`random ${index} of version ${version.number}`, family, codec, read, other));
        const damaged = damage(frame, random);
        const found = outcome(() => codec.decode(damaged) as ValueRecord);
        const isSame = damaged.length === frame.length && common.version === undefined;
        const damagedCase = { ...common, id: `damaged ${index}`, columns, frame: damaged };
        if (found instanceof WireError) cases.push({ ...damagedCase, columns: ["rejected"], refusal: found });
        // The damage can change the version.
        else if (isSame && !hasNumberKey(found)) cases.push({ ...damagedCase, message: found, decodeOnly: true });
        const spoiled = [spoil(read, random), ...(index < overfilledMax ? overfilled(read) : [])];
        for (const message of spoiled.map(inKeyOrder) as ValueRecord[]) {
          if (hasConditionalDefault(family.frame, model.all) && hasAbsentField(message)) continue;
          const refusal = outcome(() => codec.encode(message, version.number));
          if (refusal instanceof WireError && !hasOtherType(refusal))
            cases.push({ ...common, id: `spoiled ${index}`, columns: ["unwritable"], message, refusal });
        }
      }
    }
  }
  return { cases, refused };
}

/** A message that was read in one version and is written in another, as a proxy or a table does. */
function movedCases(
  id: string,
  family: Family,
  codec: BuiltCodec,
  read: ValueRecord,
  to: VersionModel,
): readonly Case[] {
  const common = { id, family, version: to.number, message: inKeyOrder(read) as ValueRecord };
  const frame = outcome(() => codec.encode(common.message, to.number).slice());
  if (!(frame instanceof WireError)) return [{ ...common, columns: ["written"], frame, encodeOnly: true }];
  return [{ ...common, columns: ["unwritable"], refusal: frame }];
}

/** All fields are compared for this many random messages of a family and version. The others are only written again. */
const closelyMax = tries(30);
/** This many of them are also written with each field too long. */
const overfilledMax = tries(8);
/** This many are tried with values of other types. */
const variedMax = tries(2);
const shortSizes = { bytes: 12, entries: 2 };

function familyOf(families: readonly Family[], name: string): Family {
  const found = families.find((one) => one.name === name);
  if (found === undefined) throw new Error(`there is no family ${name}`);
  return found;
}

/** What a function returns, or the WireError that it throws. */
export function outcome<Result>(call: () => Result): Result | WireError {
  try {
    return call();
  } catch (error) {
    if (error instanceof WireError) return error;
    throw error;
  }
}

/** Cuts a frame off, or changes a byte. */
function damage(frame: Uint8Array, random: () => number): Uint8Array {
  const at = Math.floor(random() * frame.length);
  if (frame.length === 0 || random() < 0.3) return frame.slice(0, at);
  return frame.slice().with(at, random() < 0.3 ? 0 : Math.floor(random() * 256));
}

/**
 * Sorts the entries of maps by their keys, as Go writes them: only then does an entry begin at the same byte in all languages. Objects put
 * keys that are numbers first, so a map with such a key keeps one entry.
 */
function inKeyOrder(value: Value): Value {
  if (isList(value)) return value.map(inKeyOrder);
  if (!isRecord(value)) return value;
  const entries = Object.entries(value)
    .map(([name, item]) => [name, item === undefined ? undefined : inKeyOrder(item)] as const)
    .sort(([one], [other]) => Buffer.compare(Buffer.from(one), Buffer.from(other)));
  return Object.fromEntries(entries.some(([name]) => isNumber(name)) ? entries.slice(0, 1) : entries);
}

/** Whether a map at any depth has lost the order of its frame, because objects put keys that are numbers first. */
function hasNumberKey(value: Value): boolean {
  if (isList(value)) return value.some(hasNumberKey);
  return isRecord(value) && Object.entries(value).some(([name, item]) => isNumber(name) || hasNumberKey(item ?? null));
}

function isNumber(key: string): boolean {
  return /^\d+$/.test(key);
}

/** A message for each field with a text, bytes or a list, in which that field is too long for a number of one byte. */
function overfilled(message: ValueRecord): readonly Value[] {
  const longer = (value: Value | undefined): Value | undefined => {
    if (typeof value === "string") return "x".repeat(300);
    if (value instanceof Uint8Array) return new Uint8Array(300);
    return value !== undefined && isList(value) && value.length > 0 ? Array(300).fill(value[0]) : undefined;
  };
  return Object.entries(message).flatMap(([name, value]) => {
    const long = name === "type" ? undefined : longer(value);
    return long === undefined ? [] : [{ ...message, [name]: long }];
  });
}

/**
 * Whether a spoiled number has selected another type for a later field, whose value then lacks fields or is no scalar.
 * Typed languages cannot express such values, and no other language tells a number from a bigint.
 */
function hasOtherType({ problem }: WireError): boolean {
  if (problem.endsWith(" a bigint")) return true;
  return /^is (?:missing|an object|an array)\b.*, expected /.test(problem) && !problem.endsWith(" says");
}

/**
 * A spoiled value can make the `when` of an absent field hold. TypeScript then writes that field's default, whereas the
 * drivers of other languages pass an absent field as null, which is refused. So those are different messages.
 */
const hasConditionalDefault = stepSearch(
  (base) =>
    base.kind === "sequence" &&
    base.parts.some(
      ({ step, default: given }) => given !== undefined && step.kind === "optional" && step.by.kind !== "prefix",
    ),
);

function hasAbsentField(value: Value | undefined): boolean {
  if (value === undefined) return true;
  return isList(value) ? value.some(hasAbsentField) : isRecord(value) && Object.values(value).some(hasAbsentField);
}

/** Replaces one value, at any depth, by another one of its type, which the schema may not allow. */
function spoil(value: Value, random: () => number): Value {
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)] as Item;
  if (typeof value === "number") return pick([-1, 0, 255, 256, 65_536, 2 ** 31, 2 ** 32, 2 ** 53, -(2 ** 53)]);
  if (typeof value === "bigint") return pick([-1n, 0n, 2n ** 32n, 2n ** 63n - 1n, -(2n ** 63n), 2n ** 64n - 1n]);
  if (typeof value === "string") return pick(["", "x", "x".repeat(256), "é".repeat(600), "x".repeat(65_536)]);
  if (value instanceof Uint8Array) return new Uint8Array(pick([0, 1, 256, 65_536]));
  if (isList(value)) {
    const [first] = value;
    if (first === undefined || random() < 0.3) return first === undefined ? value : pick([[], Array(300).fill(first)]);
    const at = Math.floor(random() * value.length);
    return value.map((item, index) => (index === at ? spoil(item, random) : item));
  }
  if (!isRecord(value)) return value;
  const names = Object.keys(value).filter((name) => name !== "type" && value[name] !== undefined);
  if (names.length === 0) return value;
  const name = pick(names);
  return { ...value, [name]: spoil(value[name] ?? null, random) };
}

function hasEncoderChecks(node: unknown): boolean {
  if (typeof node !== "object" || node === null) return false;
  return ("check" in node && node.check === "encode") || Object.values(node).some(hasEncoderChecks);
}

/** A value without absent fields, and with bytes as arrays. */
export function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return [...value];
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== "object" || value === null) return typeof value === "bigint" ? `${value}n` : value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, item]) => (item === undefined ? [] : [[key, plain(item)]])),
  );
}

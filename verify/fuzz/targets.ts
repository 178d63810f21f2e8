import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { generate } from "../../codegen/generate.ts";
import { wireNumber } from "../../codegen/interpret/read-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { baseOf, checksOf, fieldsOf, sequencesOf } from "../../codegen/model/measure.ts";
import type { Family, Model, Step, VersionModel } from "../../codegen/model/model.ts";
import { lengthField } from "../../codegen/plan/frame-length.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import type { ModuleCounters, Work } from "./coverage.ts";
import { exampleFrames } from "./examples.ts";
import { fromHex } from "./hex.ts";
import type { InstrumentedCode, InstrumentedModule } from "./instrument.ts";

/** The details of an error of the tested code. */
export interface WireFault {
  readonly code: string;
  readonly path: string;
  readonly offset: number;
  readonly message: string;
}

/** The instrumented codec of one family of messages, and the relevant properties of its schema. */
export interface Target {
  /** Protocol and family: `zraft.client`. */
  readonly name: string;
  readonly work: Work;
  readonly modules: readonly ModuleCounters[];
  readonly seeds: readonly Uint8Array[];
  /** Tokens for the mutator to insert: magic, versions, tags. */
  readonly dictionary: readonly Uint8Array[];
  readonly traits: Traits;
  decode(frame: Uint8Array): Decoded;
  encode(decoded: Decoded): Uint8Array;
  encodeInto(decoded: Decoded, target: Uint8Array, offset: number): number;
  byteLength(decoded: Decoded): number;
  isWireError(error: unknown): error is WireFault;
}

/** A message, and its version if frames carry one. */
export interface Decoded {
  readonly message: unknown;
  readonly version: number | undefined;
}

/** The differences that a schema allows between a frame and the frame after decoding and encoding. */
interface Traits {
  readonly ignoresTrailing: boolean;
  /** Messages can contain others, which may be followed by ignored bytes. */
  readonly containsMessages: boolean;
  /** Entries can have another order, or be repeated. */
  readonly hasMaps: boolean;
  /** A frame can have zeros that encoders leave out. */
  readonly omitsZeros: boolean;
  /** Numbers can be rounded to single precision. */
  readonly hasFloats: boolean;
  /** Names of fields that encoders drop silently for a version without them. */
  readonly ignorableFields: ReadonlySet<string>;
  /** The name of the header's length, which errors name if the whole frame is too long. */
  readonly lengthName: string | undefined;
  /** Names of fields that decide whether another field is present, or what type it has. */
  readonly decidingFields: ReadonlySet<string>;
  /** Names of fields with a constraint that only encoders check. */
  readonly encodeOnlyFields: ReadonlySet<string>;
}

interface SchemaFiles {
  readonly schema: string;
  /** The path of the generated codec. Without it, the codec is generated for the run. */
  readonly codec?: string;
}

/**
 * Every schema of the repository from which code is generated, and the schemas for tests of the generator and codecs.
 */
const schemas: readonly SchemaFiles[] = [
  { schema: "schema/messages.yaml", codec: "generated/protocol/codec.ts" },
  { schema: "schema/log.yaml", codec: "generated/log/codec.ts" },
  { schema: "schema/backup.yaml", codec: "generated/backup/codec.ts" },
  { schema: "schema/archive-owner.yaml", codec: "generated/archive-owner/codec.ts" },
  { schema: "schema/chain-origin.yaml", codec: "generated/chain-origin/codec.ts" },
  { schema: "schema/state.yaml", codec: "generated/state/codec.ts" },
  { schema: "schema/archive.yaml", codec: "generated/archive/codec.ts" },
  { schema: "schema/tables.yaml", codec: "generated/tables/codec.ts" },
  { schema: "schema/message-head.yaml", codec: "generated/message-head/codec.ts" },
  { schema: "schema/app-link.yaml", codec: "generated/app-link/codec.ts" },
  { schema: "schema/suspect-call.yaml", codec: "generated/suspect-call/codec.ts" },
  { schema: "schema/last-answered.yaml", codec: "generated/last-answered/codec.ts" },
  { schema: "schema/kept-state.yaml", codec: "generated/kept-state/codec.ts" },
  { schema: "schema/page-cursor.yaml", codec: "generated/page-cursor/codec.ts" },
  { schema: "schema/removed-values.yaml", codec: "generated/removed-values/codec.ts" },
  { schema: "schema/work-extension.yaml", codec: "generated/work-extension/codec.ts" },
  { schema: "schema/zmtp-command.yaml", codec: "generated/zmtp-command/codec.ts" },
  { schema: "schema/zmtp-curve.yaml", codec: "generated/zmtp-curve/codec.ts" },
  { schema: "schema/zmtp-curve-box.yaml", codec: "generated/zmtp-curve-box/codec.ts" },
  { schema: "schema/zmtp-greeting.yaml", codec: "generated/zmtp-greeting/codec.ts" },
  { schema: "examples/key-value/kv.yaml", codec: "examples/key-value/generated/codec.ts" },
  { schema: "bench/codec/schemas/batch.yaml", codec: "bench/codec/generated/batch/codec.ts" },
  { schema: "test/codegen/emit/every-type.yaml" },
  { schema: "test/codegen/emit/versions.yaml" },
  { schema: "test/codegen/emit/text-tags.yaml" },
  { schema: "verify/fuzz/packed.yaml" },
  { schema: "verify/fuzz/composed.yaml" },
];

/** The protocols to which the files of vectors belong. */
const vectorProtocols: Readonly<Record<string, string>> = { protocol: "zraft", key: "kv" };

const root = join(import.meta.dirname, "../..");

/** All targets, or those whose name begins with `prefix`. */
export async function loadTargets(code: InstrumentedCode, work: Work, prefix = ""): Promise<readonly Target[]> {
  const isWireError = wireErrorTest(await code.wire());
  const targets: Target[] = [];
  for (const { schema, codec } of schemas) {
    const { document, model } = load(schema);
    const wanted = model.all.families.filter((family) => `${model.protocol}.${family.name}`.startsWith(prefix));
    if (wanted.length === 0) continue;
    const source = codec === undefined ? generated(document, schema) : readFileSync(join(root, codec), "utf8");
    const module = await code.codec(model.protocol, source);
    for (const family of wanted) targets.push({ ...targetOf(model, family, module), work, isWireError });
  }
  return targets;
}

/** Loads a schema of the repository. */
function load(schema: string): { readonly document: SchemaDocument; readonly model: Model } {
  const file = join(root, schema);
  const loaded = loadSchema(readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(`${schema}: ${loaded.diagnostics.map(({ message }) => message).join("; ")}`);
  return { document: loaded.document, model: lowerSchema(loaded.document) };
}

function generated(document: SchemaDocument, schema: string): string {
  const options = {
    emit: ["typescript"],
    wireImport: "hawser/wire",
    importExtension: ".ts",
    sourceName: schema,
  } as const;
  return generate(document, options).find(({ name }) => name === "codec.ts")?.text ?? "";
}

type Codec = Pick<Target, "decode" | "encode" | "encodeInto" | "byteLength">;

function targetOf(model: Model, family: Family, module: InstrumentedModule): Omit<Target, "work" | "isWireError"> {
  const codec = codecOf(model, family, module.exports);
  const examples = model.versions.flatMap((version) => exampleFrames(version, family.name));
  return {
    name: `${model.protocol}.${family.name}`,
    modules: module.counters,
    seeds: [...vectors(model.protocol, family.name), ...examples],
    dictionary: dictionaryOf(model, family),
    traits: traitsOf(model, family),
    ...codec,
  };
}

function codecOf({ versions }: Model, { typeName }: Family, functions: Readonly<Record<string, unknown>>): Codec {
  const isVersioned = versions.some((version) => wireNumber(version) !== undefined);
  const named = (wanted: string) => functions[wanted] as (...args: readonly unknown[]) => unknown;
  const decode = named(`decode${typeName}`);
  const encode = named(`encode${typeName}`);
  const encodeInto = named(`encode${typeName}Into`);
  const byteLength = named(`byteLengthOf${typeName}`);
  const version = (decoded: Decoded) => (isVersioned ? [decoded.version] : []);
  return {
    decode: (frame) => (isVersioned ? (decode(frame) as Decoded) : { message: decode(frame), version: undefined }),
    encode: (decoded) => encode(decoded.message, ...version(decoded)) as Uint8Array,
    encodeInto: (decoded, target, offset) => encodeInto(decoded.message, ...version(decoded), target, offset) as number,
    byteLength: (decoded) => byteLength(decoded.message, ...version(decoded)) as number,
  };
}

/** The frames of the conformance vectors, including invalid ones. */
function vectors(protocol: string, family: string): readonly Uint8Array[] {
  const directory = join(root, "verify/conformance/vectors");
  return readdirSync(directory)
    .sort()
    .filter((file) => vectorProtocols[file.split("-")[0] ?? ""] === protocol)
    .flatMap((file) => {
      const text = readFileSync(join(directory, file), "utf8");
      const entries: readonly { readonly family: string; readonly hex: string }[] = JSON.parse(text);
      return entries.filter((entry) => entry.family === family).map(({ hex }) => fromHex(hex));
    });
}

function dictionaryOf({ versions }: Model, { frame }: Family): readonly Uint8Array[] {
  const magic = frame.parts.flatMap(({ role }) => (role?.kind === "magic" ? [...Buffer.from(role.value)] : []));
  const numbers = versions.map(({ number }) => number);
  const choices = frame.parts.flatMap(({ step }) => (step.kind === "choice" ? step.cases : []));
  const tags = choices.flatMap(({ is }) =>
    is.map((tag) =>
      typeof tag === "string" ? Uint8Array.of(tag.length, ...Buffer.from(tag, "latin1")) : Uint8Array.of(tag),
    ),
  );
  const openings = numbers.flatMap((number) => [
    ...tags.map((tag) => Uint8Array.of(...magic, number, ...tag)),
    ...tags.map((tag) => Uint8Array.of(...magic, number, 0, ...tag)),
  ]);
  const texts = ["__proto__", "constructor", "é", "€", "😀", "\ufeff", "\ufffd", "\u0000"].map((text) =>
    Buffer.from(text),
  );
  return [...tags, ...openings, ...texts].map((piece) => new Uint8Array(piece));
}

function traitsOf(model: Model, family: Family): Traits {
  const { all } = model;
  const types = all.types.flatMap(({ step }) => (step.kind === "sequence" ? [step] : sequencesOf(step)));
  const fields = [...sequencesOf(family.frame), ...types].flatMap(fieldsOf);
  const within = fields.flatMap(({ step }) => partsOf(step, all));
  const kinds = within.map((step) => baseOf(step, all));
  const isEncodeOnly = (step: Step) =>
    partsOf(step, all).some((part) => checksOf(part, all).some(({ encodeOnly }) => encodeOnly === true));
  const namesOf = (wanted: typeof fields) => new Set(wanted.map(({ name = "" }) => name));
  return {
    ignoresTrailing: all.trailing === "skip",
    containsMessages: kinds.some(({ kind }) => kind === "held"),
    hasMaps: kinds.some((step) => step.kind === "list" && step.key !== undefined),
    omitsZeros: kinds.some((step) => step.kind === "scope" && step.trimmed !== undefined),
    hasFloats: kinds.some(({ kind }) => kind === "float"),
    ignorableFields: namesOf(fields.filter(({ isIgnorable }) => isIgnorable === true)),
    lengthName: lengthField(model, family)?.name,
    decidingFields: new Set(kinds.flatMap(decidersOf)),
    encodeOnlyFields: namesOf(fields.filter(({ step }) => isEncodeOnly(step))),
  };
}

function decidersOf(step: Step): readonly string[] {
  return (step.kind === "optional" || step.kind === "choice") && step.by.kind === "part" ? [step.by.part] : [];
}

/** A step and those inside it, up to named types with fields of their own. */
function partsOf(step: Step, all: VersionModel): readonly Step[] {
  const base = baseOf(step, all);
  if (base.kind === "optional" || base.kind === "scope") return [step, ...partsOf(base.step, all)];
  if (base.kind !== "list") return [step];
  return [step, ...(base.key === undefined ? [] : partsOf(base.key, all)), ...partsOf(base.item, all)];
}

/** Returns a test for errors of the instrumented runtime, whose class differs from the real one. */
function wireErrorTest(wire: Readonly<Record<string, unknown>>): Target["isWireError"] {
  const wireError = wire["WireError"] as new () => WireFault;
  return (error): error is WireFault => error instanceof wireError;
}

import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { GeneratedFile, GenerateOptions } from "../../codegen/emit/generated-file.ts";
import { emitKaitai, ksyId } from "../../codegen/emit/kaitai/emit-kaitai.ts";
import { emitVectors } from "../../codegen/emit/vectors/emit-vectors.ts";
import { vectorSource } from "../../codegen/emit/vectors/vector-source.ts";
import { hexOf, jsonOfValue } from "../../codegen/interpret/value.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { Family, Model, VersionModel } from "../../codegen/model/model.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { projectTasks } from "../../scripts/tasks.ts";
import { expectedReading, type Reading } from "./reading.ts";
import { takenWordsSchema } from "./taken-words.ts";

/** The test cases for readers in other languages: a .ksy, frames with their expected results, and invalid frames. */
export interface Subject {
  readonly id: string;
  readonly ksy: string;
  readonly document: SchemaDocument;
  readonly model: Model;
  readonly version: VersionModel;
  readonly family: Family;
  readonly vectors: readonly FrameVector[];
  readonly refusals: readonly RefusedVector[];
}

export interface FrameVector {
  readonly id: string;
  readonly frame: Uint8Array;
  readonly message: unknown;
  /** hawser's encoder never writes these bytes, but decoders accept them. */
  readonly decodeOnly: boolean;
  /** Absent if the bytes contain more than the message. A reader must only accept them. */
  readonly expected: Reading | undefined;
}

export interface RefusedVector {
  readonly id: string;
  readonly frame: Uint8Array;
  /** The error code of hawser's decoder, and the broken rule if the vector names it. */
  readonly code: string;
  readonly rule: string | undefined;
}

/**
 * The subjects for every family and version of hawser's own schemas and the example's, and of test schemas that cover the rest of what
 * the vectors know. protocols.slow.test.ts has the schemas of existing protocols.
 */
export function allSubjects(): Subject[] {
  const ofProject = projectTasks
    .map(({ schema }) => schema)
    .filter((schema) => /^(schema|examples\/key-value)\/[^/]+$/.test(schema))
    // These have constructs that `expectedReading` does not know, such as varints as values.
    // The shipped protocols cover those.
    .filter((schema) => !/capture-file|packet-headers|tables/.test(schema));
  // Some schemas are generated for several places.
  const files = new Set([...ofProject, ...ownSchemas.map(({ file }) => file)]);
  const subjects = [...files].flatMap((file) => {
    const text = readFileSync(join(root, file), "utf8");
    const own = ownSchemas.find((each) => each.file === file);
    return subjectsOf(basename(file), own === undefined ? text : own.change(text));
  });
  // For the schema with reserved words, one frame of each message is enough, because it only tests whether the readers
  // compile.
  const words = subjectsOf("taken-words.yaml", takenWordsSchema(), exampleVectors);
  const all = [...subjects, ...words];
  return all.map((subject) => ({ ...subject, ...withHandMade(subject) }));
}

/** The subjects of one schema, with its generated vectors. */
export function subjectsOf(sourceName: string, text: string, emit: typeof emitVectors = emitVectors): Subject[] {
  const loaded = loadSchema(text, sourceName);
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  const model = lowerSchema(loaded.document);
  const options: GenerateOptions = { emit: [], wireImport: "", importExtension: ".ts", sourceName };
  const vectorFiles = new Map(emit(model, options).map(({ name, text }) => [name, text]));
  const ksyFiles = new Map(emitKaitai(model, options).map(({ name, text }) => [name, text]));
  return model.versions.flatMap((version) =>
    version.families.flatMap((family) => {
      // protocols.slow.test.ts has frames without a tag, and headers with fields of their own.
      if (family.frame.parts.at(-1)?.step.kind !== "choice" || loaded.document.frame.head !== undefined) return [];
      const id = ksyId(model, version, family);
      const ksy = ksyFiles.get(`kaitai/${id}.ksy`);
      if (ksy === undefined) return [];
      const name = `vectors/${model.protocol}-v${version.number}`;
      const golden = vectorsIn(vectorFiles.get(`${name}.json`), family);
      const refused = vectorsIn(vectorFiles.get(`${name}-refused.json`), family);
      return [
        {
          id,
          ksy,
          document: loaded.document,
          model,
          version,
          family,
          vectors: golden.map((vector) => frameVector(vector, version, family)),
          refusals: refused.map(refusedVector),
        },
      ];
    }),
  );
}

/** Files of vectors that have only the example of each message. */
function exampleVectors(model: Model): readonly GeneratedFile[] {
  return model.versions.map((version) => {
    const source = vectorSource(model, version, {});
    const vectors = [...source.families.values()].flat().flatMap(({ family, name }) =>
      source.examples.ofMessage(family, name).map(({ value }) => {
        const hex = hexOf(writeFrame(version, family, value, {}).bytes);
        return { id: `${family}.${name}`, family, hex, message: jsonOfValue(value) };
      }),
    );
    return { name: `vectors/${model.protocol}-v${version.number}.json`, text: JSON.stringify({ vectors }) };
  });
}

interface WrittenVector {
  readonly id: string;
  readonly family: string;
  readonly hex: string;
  readonly message?: unknown;
  readonly code?: string;
  readonly rule?: string;
  readonly decodeOnly?: boolean;
}

function vectorsIn(text: string | undefined, family: Family): WrittenVector[] {
  const file: { readonly vectors: readonly WrittenVector[] } = parseVectors(text ?? '{"vectors":[]}');
  return file.vectors.filter((vector) => vector.family === family.name);
}

/** `{"$bigint": "…"}` is a 64-bit number, and `{"$bytes": "…"}` is bytes in hexadecimal. */
function parseVectors<Parsed>(text: string): Parsed {
  return JSON.parse(text, (_key, value) => {
    if (typeof value !== "object" || value === null) return value;
    if ("$bigint" in value) return BigInt(value.$bigint);
    if ("$float" in value) return Number(value.$float);
    return "$bytes" in value ? new Uint8Array(Buffer.from(value.$bytes, "hex")) : value;
  });
}

function frameVector(vector: WrittenVector, version: VersionModel, family: Family): FrameVector {
  const { id, hex, message, decodeOnly = false } = vector;
  const saysMore = decodeOnly && /duplicate|held-trailing/.test(id);
  const expected = saysMore ? undefined : expectedReading(message, version, family, id.includes("/overlong-"));
  return { id, frame: Buffer.from(hex, "hex"), message, decodeOnly, expected };
}

function refusedVector({ id, hex, code = "", rule }: WrittenVector): RefusedVector {
  return { id, frame: Buffer.from(hex, "hex"), code, rule };
}

/** Adds the vectors that were written by hand from the description of the format. */
function withHandMade({ id, version, family, vectors, refusals }: Subject): Pick<Subject, "vectors" | "refusals"> {
  const name = handMade.find(({ ids }) => ids.test(id))?.name;
  if (name === undefined) return { vectors, refusals };
  const read = (file: string): readonly WrittenVector[] =>
    parseVectors<readonly WrittenVector[]>(readFileSync(join(import.meta.dirname, "vectors", file), "utf8")).filter(
      (vector) => vector.family === family.name,
    );
  return {
    vectors: [...vectors, ...read(`${name}.json`).map((vector) => frameVector(vector, version, family))],
    refusals: [...refusals, ...read(`${name}-refused.json`).map(refusedVector)],
  };
}

const handMade = [
  { ids: /^zraft_v1_/, name: "protocol-1" },
  { ids: /^zraft_v2_/, name: "protocol-2" },
  { ids: /^kv_v1_/, name: "key-value" },
];

/** Test schemas. Two of them have the same name. Bit-packed values are tested in both byte orders. */
const ownSchemas: readonly { readonly file: string; readonly change: (text: string) => string }[] = [
  { file: "test/codegen/emit/every-type.yaml", change: (text) => text },
  { file: "test/codegen/emit/text-tags.yaml", change: (text) => text },
  { file: "test/codegen/emit/versions.yaml", change: (text) => text },
  {
    file: "test/codegen/emit/nothing-in-one-version.yaml",
    change: (text) => text.replace("protocol: shop", "protocol: nothing"),
  },
  { file: "test/codegen/emit/signed.yaml", change: (text) => text },
  { file: "verify/conformance/schemas/numbers.yaml", change: (text) => text },
  { file: "verify/conformance/schemas/odd-tags.yaml", change: (text) => text },
  { file: "verify/conformance/schemas/bits.yaml", change: (text) => text },
  {
    file: "verify/conformance/schemas/./bits.yaml",
    change: (text) =>
      text.replace("protocol: bits", "protocol: bitslittle").replace("byteOrder: big", "byteOrder: little"),
  },
];

const root = join(import.meta.dirname, "../..");

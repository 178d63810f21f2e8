import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { withDefaults } from "../../codegen/drivers/with-defaults.ts";
import { sourceOfGenerated } from "../../codegen/emit/generated-header.ts";
import { type GoldenVector, goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { refusalRules } from "../../codegen/emit/vectors/refusal-rules.ts";
import { type RefusedVector, refusedVectors } from "../../codegen/emit/vectors/refused-vectors.ts";
import { unencodableVectors } from "../../codegen/emit/vectors/unencodable-vectors.ts";
import { exampleDigests } from "../../codegen/evolution/examples.ts";
import { resolveProjection } from "../../codegen/evolution/projected-version.ts";
import { projectVersion } from "../../codegen/evolution/projection.ts";
import { digestsOf } from "../../codegen/evolution/views.ts";
import { generate } from "../../codegen/generate.ts";
import type { OwnFunctions } from "../../codegen/interpret/functions.ts";
import type { ValueRecord } from "../../codegen/interpret/value.ts";
import { valueOfJson } from "../../codegen/interpret/value.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { sequencesOf } from "../../codegen/model/measure.ts";
import type { Model } from "../../codegen/model/model.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { parseVectors } from "../../verify/conformance/vector-files.ts";
import { type BuiltCodec, buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";
import { tries } from "../support/effort.ts";
import { RandomEdits, type SchemaData } from "../support/random-edits.ts";
import { RandomMessages } from "../support/random-message.ts";
import { codecs } from "../support/schema-codecs.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { composingSchemas, emittedSchemas, functionsOf, ownSchemas, protocolSchemas } from "./project-schemas.ts";

/** Tests generated vectors with generated codecs. Both come from the same schema, but share no code. */
const root = join(import.meta.dirname, "../..");
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

const seed = anySeed();
const SCHEMAS = tries(3);
const MESSAGES = tries(50);
const EDITS = tries(15);

const schemas = [
  ...ownSchemas,
  "test/codegen/value-limits.yaml",
  "examples/counter/counter.yaml",
  "examples/tickets/tickets.yaml",
  "bench/codec/schemas/batch.yaml",
  "bench/codec/schemas/version-1.yaml",
  "verify/fuzz/packed.yaml",
  ...emittedSchemas,
  ...composingSchemas,
  ...protocolSchemas,
];

describe.each(schemas)("%s", async (file) => {
  const document = documentOf(readFileSync(join(root, file), "utf8"), file);
  const model = lowerSchema(document);
  const functions = await functionsOf(model, file);

  test("codecs and vectors agree", async () => {
    const schemaFolder = join(root, dirname(file));
    expectAgreement(model, functions, await buildCodec(document, folder, schemaFolder));
  });

  test.each(model.versions)("version $number: everything that it has is in a vector", (version) => {
    const vectors = goldenVectors(model, version, functions);
    const ids = new Set(vectors.map(({ id }) => id));
    expect(ids.size).toBe(vectors.length);
    const messages = version.families.flatMap(({ name, frame }) =>
      sequencesOf(frame).map(({ type }) => `${name}.${type?.name}`),
    );
    expect(messages.filter((message) => !ids.has(message))).toEqual([]);
    const members = version.types.flatMap(({ step }) =>
      step.kind === "number"
        ? (step.names ?? []).map(({ name }) => name)
        : sequencesOf(step).map(({ type }) => type?.name),
    );
    // NTP names two modes that its family `packet` refuses, so no valid frame has them.
    const inNoFrame = model.protocol === "ntp" ? ["ControlMessage", "PrivateUse"] : [];
    expect(members.filter((member) => !vectors.some(({ id }) => id.endsWith(`/${member}`)))).toEqual(inNoFrame);
    const refused = refusedVectors(model, version, functions).map(({ id }) => id);
    expect(new Set(refused).size).toBe(refused.length);
    const unencodable = unencodableVectors(model, version, functions).map(({ id }) => id);
    expect(new Set(unencodable).size).toBe(unencodable.length);
  });
});

test("every rule is broken by some frame", async () => {
  const broken = new Set<string>();
  for (const file of schemas) {
    const model = lowerSchema(documentOf(readFileSync(join(root, file), "utf8"), file));
    const functions = await functionsOf(model, file);
    for (const version of model.versions) {
      for (const { rule } of refusedVectors(model, version, functions)) broken.add(rule);
    }
  }
  expect(Object.keys(refusalRules).filter((rule) => !broken.has(rule))).toEqual([]);
});

test.each(codecs)(
  `random messages of $family.name $version.number are the same bytes (HAWSER_SEED=${seed})`,
  (codec) => {
    const { family, version, encode } = codec;
    const messages = new RandomMessages(seededRandom(seed), version);
    for (let count = 0; count < MESSAGES; count++) {
      const message = messages.message(family.name);
      const { bytes } = writeFrame(version, family.name, message as unknown as ValueRecord);
      expect(Buffer.from(bytes).toString("hex")).toBe(Buffer.from(encode(message)).toString("hex"));
    }
  },
);

test(`codecs and vectors of random schemas agree (HAWSER_SEED=${seed})`, async () => {
  const random = seededRandom(seed);
  const edits = new RandomEdits(random);
  const sources = ["versions.yaml", "every-type.yaml", "text-tags.yaml", "signed.yaml"];
  for (let count = 0; count < SCHEMAS;) {
    const name = sources[Math.floor(random() * sources.length)] ?? "";
    const document = edited(readFileSync(join(import.meta.dirname, "emit", name), "utf8"), edits);
    if (document === undefined) continue;
    expectAgreement(lowerSchema(document), {}, await buildCodec(document, folder));
    count++;
  }
});

test(`a version that stays as it is keeps its vectors (HAWSER_SEED=${seed})`, () => {
  const text = readFileSync(join(root, "test/evolution/schemas/two-frozen.yaml"), "utf8");
  const before = documentOf(text, "two-frozen.yaml");
  const edits = new RandomEdits(seededRandom(seed + 1));
  let same = 0;
  // Most edits change what a lock holds.
  for (let count = 0; count < EDITS || same === 0; count++) {
    const after = edited(text, edits);
    for (const number of [1, 2]) {
      // Compares the locked parts of a version, because the rules of evolution do not allow changes to them.
      if (after === undefined || lockedOf(after, number) !== lockedOf(before, number)) continue;
      same++;
      // There can be additional vectors: frames of a version that was retired meanwhile must now be refused.
      const vectors = new Set(vectorsOf(after, number));
      expect(vectorsOf(before, number).filter((vector) => !vectors.has(vector))).toEqual([]);
    }
  }
});

test("a retired version is refused, and has no vectors", () => {
  const text = readFileSync(join(import.meta.dirname, "emit/versions.yaml"), "utf8");
  const document = documentOf(text.replace("1: { status: frozen", "1: { status: retired"), "versions.yaml");
  const model = lowerSchema(document);
  expect(model.versions.map(({ number }) => number)).toEqual([2]);
  const refused = model.versions.flatMap((version) => refusedVectors(model, version));
  expect(refused.filter(({ rule }) => rule === "version").map(({ id }) => id)).toEqual([
    "client/version-0",
    "client/version-1",
    "client/version-255",
  ]);
});

test("the same schema gives the same files", () => {
  const document = documentOf(readFileSync(join(root, "verify/fuzz/packed.yaml"), "utf8"), "packed.yaml");
  const options = { emit: ["vectors"], wireImport: "", importExtension: ".ts", sourceName: "packed.yaml" } as const;
  const files = generate(document, options);
  expect(files.map(({ name }) => name)).toEqual(
    ["packed-v1", "packed-v2"].flatMap((name) =>
      ["", "-refused", "-unencodable"].map((end) => `vectors/${name}${end}.json`),
    ),
  );
  expect(generate(document, options)).toEqual(files);
  expect(files.filter(({ text }) => sourceOfGenerated(text) === undefined)).toEqual([]);
});

describe("vectors that were derived by hand", () => {
  const files = { "protocol-1": 1, "protocol-2": 2, "key-value": 1 };
  test.each(Object.entries(files))("%s", (name, number) => {
    const file = name === "key-value" ? "examples/key-value/kv.yaml" : "schema/messages.yaml";
    const document = documentOf(readFileSync(join(root, file), "utf8"), file);
    const model = lowerSchema(document);
    const version = model.versions.find((candidate) => candidate.number === number);
    if (version === undefined) throw new Error(`${file} has no version ${number}`);
    const refused = new Map(refusedVectors(model, version).map((vector) => [`${vector.family} ${vector.hex}`, vector]));
    const folderOfVectors = join(root, "verify/conformance/vectors");
    const golden: readonly GoldenVector[] = parseVectors(readFileSync(join(folderOfVectors, `${name}.json`), "utf8"));
    for (const { id, family: familyName, message, hex, decodeOnly } of golden) {
      if (decodeOnly) continue;
      const { bytes } = writeFrame(version, familyName, message as ValueRecord);
      expect({ id, hex: Buffer.from(bytes).toString("hex") }).toEqual({ id, hex });
    }
    const refusals: readonly RefusedVector[] = JSON.parse(
      readFileSync(join(folderOfVectors, `${name}-refused.json`), "utf8"),
    );
    let shared = 0;
    for (const { id, family, hex, code, path, offset } of refusals) {
      const same = refused.get(`${family} ${hex}`);
      if (same === undefined) continue;
      shared++;
      expect({ id, code: same.code, path: same.path, offset: same.offset }).toEqual({ id, code, path, offset });
    }
    expect(shared).toBeGreaterThan(0);
  });
});

function expectAgreement(model: Model, functions: OwnFunctions, built: ReadonlyMap<string, BuiltCodec>): void {
  for (const version of model.versions) {
    const golden: readonly GoldenVector[] = parseVectors(JSON.stringify(goldenVectors(model, version, functions)));
    for (const { id, family: name, message, hex, decodeOnly } of golden) {
      const codec = built.get(name);
      if (codec === undefined) throw new Error(`there is no family ${name}`);
      const frame = Uint8Array.from(Buffer.from(hex, "hex"));
      expect({ id, message: codec.decode(frame) }).toEqual({
        id,
        message: withDefaults(model, version, name, message),
      });
      if (!decodeOnly) {
        const written = Buffer.from(codec.encode(message, version.number)).toString("hex");
        expect({ id, hex: written }).toEqual({ id, hex });
      }
    }
    for (const { id, family, hex, code, path, offset } of refusedVectors(model, version, functions)) {
      expect({ id, ...refusalOf(built.get(family), Buffer.from(hex, "hex")) }).toEqual({ id, code, path, offset });
    }
    for (const { id, family, message } of unencodableVectors(model, version, functions))
      expect(() => built.get(family)?.encode(valueOfJson(message), version.number), id).toThrow(WireError);
  }
}

function refusalOf(codec: BuiltCodec | undefined, frame: Uint8Array): object {
  try {
    return { message: codec?.decode(frame) };
  } catch (error) {
    const { code, path, offset } = error as { code?: unknown; path?: unknown; offset?: unknown };
    return { code, path, offset };
  }
}

/** `undefined` if the version is retired or missing. */
function lockedOf(document: SchemaDocument, number: number): string | undefined {
  const declared = document.versions[number];
  if (declared === undefined || declared.status === "retired") return undefined;
  const digests = digestsOf(resolveProjection(projectVersion(document, number)));
  return JSON.stringify([digests, exampleDigests(document, number)]);
}

function vectorsOf(document: SchemaDocument, number: number): readonly string[] {
  const model = lowerSchema(document);
  const version = model.versions.find((candidate) => candidate.number === number);
  if (version === undefined) throw new Error(`there is no version ${number}`);
  const golden = goldenVectors(model, version);
  return [...golden, ...refusedVectors(model, version), ...unencodableVectors(model, version)].map((vector) =>
    JSON.stringify(vector),
  );
}

/** A schema after some random edits; `undefined` if the result is invalid. */
function edited(text: string, edits: RandomEdits): SchemaDocument | undefined {
  const data: SchemaData = parse(text);
  for (let count = 0; count < 3; count++) edits.edit(data);
  const loaded = loadSchema(stringify(data, { aliasDuplicateObjects: false }), "schema.yaml");
  return loaded.ok ? loaded.document : undefined;
}

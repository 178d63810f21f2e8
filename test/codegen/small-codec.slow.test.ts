import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { transform } from "esbuild";
import { describe, expect, test } from "vitest";
import { emitSmallCodec } from "../../codegen/emit/typescript/emit-small-codec.ts";
import { type GoldenVector, goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { refusedVectors } from "../../codegen/emit/vectors/refused-vectors.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { VersionModel } from "../../codegen/model/model.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { runtimeModules } from "../../scripts/runtime-modules.ts";
import { projectTasks } from "../../scripts/tasks.ts";
import { parseVectors } from "../../verify/conformance/vector-files.ts";
import { root } from "../support/run-program.ts";
import { minimalSchema } from "./minimal-schema.ts";

const webVersions = projectTasks.flatMap(({ schema, out, webCodecSince }) => {
  if (webCodecSince === undefined) return [];
  const model = lowerSchema(documentOf(schema));
  return model.versions
    .filter(({ number }) => number >= webCodecSince)
    .map((version) => ({ schema, out, model, version }));
});

/** The codecs of web pages have code of their own for the bytes that all others write and read. */
describe.each(webVersions)("$schema in version $version.number", async ({ out, model, version }) => {
  const { number } = version;
  const codecs = codecsIn(await import(join(root, out, "web-codec.ts")), version);
  const fullCodecs = codecsIn(await import(join(root, out, "codec.ts")), version);

  test("every vector is read and written", () => {
    const vectors: readonly GoldenVector[] = parseVectors(JSON.stringify(goldenVectors(model, version)));
    for (const { id, family, message, hex, decodeOnly } of vectors) {
      const { encode, decode } = Reflect.get(codecs, family);
      const decoded = decode(bytesOf(hex));
      expect(decoded, id).toMatchObject({ version: number, message });
      // Vectors leave out the defaults of fields that only later versions have.
      expect(decoded, id).toEqual(Reflect.get(fullCodecs, family).decode(bytesOf(hex)));
      if (!decodeOnly) expect({ id, hex: Buffer.from(encode(decoded.message)).toString("hex") }).toEqual({ id, hex });
    }
  });

  test("every other frame is refused for the same reason", () => {
    for (const { id, family, hex, code, path, offset } of refusedVectors(model, version)) {
      const problem = problemOf(() => Reflect.get(codecs, family).decode(bytesOf(hex)));
      // A small codec finds some problems of a list only at an entry, which it always names by its number.
      const [field, entry] = path.split("[");
      const isSame = problem.path === path;
      expect({ id, ...problem, path: problem.path?.split("[")[0] }).toEqual({
        id,
        // Such a length is beyond its own limit and beyond the frame.
        code: /\/length-huge$|epochs\/count-beyond$/.test(id) ? expect.any(String) : code,
        path: field,
        offset: isSame ? offset : expect.any(Number),
      });
      expect(isSame || entry !== undefined || problem.path.startsWith(`${path}[`), id).toBe(true);
    }
  });
});

test("pages get the full codec, with a warning, if the small one lacks a feature", () => {
  const warnings: string[] = [];
  const document = withNewField("type: v32?, example: 1");
  const files = runtimeModules({ ...projectTasks[0]!, listsFlows: false, webCodecSince: 1 }, document, (line) =>
    warnings.push(line),
  );
  expect(files.find(({ name }) => name === "web-codec.ts")?.text).toContain('export * from "./codec.ts"');
  expect(warnings).toEqual([expect.stringContaining("cannot express a varint")]);
});

test.each([
  ["type: bool, default: false, example: true", false],
  ["type: bool?, example: true", undefined],
  ["type: i8, range: ..5, default: 0, example: -3", 0],
  ["type: i16, default: -1, ignorable: true, example: 2", -1],
  ["type: u64, default: 7, example: 9", 7n],
  ["type: f64?, ignorable: true, example: 0.25", undefined],
  ["type: string<u8>, default: a, example: b", "a"],
  ['type: "list<u8, u16>", default: [1], ignorable: true, example: [2]', [1]],
])("a new field with %s is read, written and refused as the vectors of each version say", async (field, preset) => {
  const model = lowerSchema(withNewField(field));
  const wireImport = pathToFileURL(join(root, "runtime/wire/small.ts")).href;
  const text = emitSmallCodec(model, 1, { emit: [], wireImport, importExtension: ".ts", sourceName: "small.yaml" });
  const { code } = await transform(text, { loader: "ts" });
  const codec = await import(`data:text/javascript,${encodeURIComponent(code)}`);
  for (const version of model.versions) {
    const vectors: readonly GoldenVector[] = parseVectors(JSON.stringify(goldenVectors(model, version)));
    for (const { message: fields, hex, decodeOnly } of vectors) {
      const message = { added: preset, ...Object(fields) };
      expect(codec.decodePeerMessage(bytesOf(hex))).toEqual({ version: version.number, message });
      if (!decodeOnly) expect(codec.encodePeerMessage(message, version.number)).toEqual(bytesOf(hex));
    }
    for (const { id, hex, code } of refusedVectors(model, version))
      expect(problemOf(() => codec.decodePeerMessage(bytesOf(hex))).code, id).toBe(code);
  }
  const [example]: readonly GoldenVector[] = parseVectors(JSON.stringify(goldenVectors(model, model.versions[1]!)));
  expect(problemOf(() => codec.encodePeerMessage({ type: "Note", added: null }, 2)).code).toBe(
    "ERR_WIRE_INVALID_VALUE",
  );
  const inOldVersion = problemOf(() => codec.encodePeerMessage(example?.message, 1));
  expect(inOldVersion.code).toBe(field.includes("ignorable") ? undefined : "ERR_WIRE_NOT_IN_VERSION");
});

function withNewField(field: string) {
  const text = `
protocol: small
doc: A protocol.
versions: { 1: { status: frozen, packing: byte, doc: Old. }, 2: { status: draft, packing: byte, doc: New. } }
frame: { version: u8, tag: u8 }
messages: { peer: { Note: { tag: 1, doc: A note., fields: { added: { ${field}, since: 2, doc: A field. } } } } }`;
  const loaded = loadSchema(text, "small.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return loaded.document;
}

function codecsIn(module: object, { number, families }: VersionModel): object {
  const codecOf = (typeName: string) => ({
    encode: (message: unknown) => Reflect.get(module, `encode${typeName}`)(message, number),
    decode: Reflect.get(module, `decode${typeName}`),
  });
  return Object.fromEntries(families.map(({ name, typeName }) => [name, codecOf(typeName)]));
}

function documentOf(file: string) {
  const loaded = loadSchema(readFileSync(join(root, file), "utf8"), file);
  if (!loaded.ok) throw new Error(`${file} is no schema`);
  return loaded.document;
}

function problemOf(run: () => unknown) {
  try {
    run();
  } catch (error) {
    const { code, path, offset } = Object(error);
    return { code, path, offset };
  }
  return {};
}

function bytesOf(hex: string) {
  return Uint8Array.from(Buffer.from(hex, "hex"));
}

test.each([
  ['{ type: string<u8>, pattern: "[a-z]+", example: a, doc: A field. }', "a pattern"],
  ["{ type: bytes<u8+1>, example: a, doc: A field. }", "a scaled length"],
  ['{ type: "null<0, u8>", example: 1, doc: A field. }', "null"],
  ["{ type: u8, scale: 0.5, example: 1, doc: A field. }", "a scale"],
  ["{ type: u64, range: 1..9, example: 1, doc: A field. }", "a range of a bigint"],
  ["{ type: v32, example: 1, doc: A field. }", "a varint"],
  ["{ type: u16le, example: 1, doc: A field. }", "u16le"],
  ["{ type: u8, not: [0], example: 1, doc: A field. }", "not"],
  ['{ type: "string[4]", example: a, doc: A field. }', "a filled size"],
])("the emitter throws for %s instead of dropping a part of it", (field, what) => {
  const text = minimalSchema({ fields: `one: ${field}` }).replace("{ tag: u8 }", "{ version: u8, tag: u8 }");
  const loaded = loadSchema(text, "small.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  const options = { emit: [], wireImport: "", importExtension: ".ts", sourceName: "small.yaml" } as const;
  expect(() => emitSmallCodec(lowerSchema(loaded.document), 1, options)).toThrow(`cannot express ${what}`);
});

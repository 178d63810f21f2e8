import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import type { ClientCodec } from "hawser/client";
import type { StateMachineCodec } from "hawser/server";
import { Project } from "ts-morph";
import { expect, expectTypeOf, test } from "vitest";
import { generate } from "../../codegen/generate.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import type * as tickets from "../../examples/tickets/generated/codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { root } from "../support/run-program.ts";
import { clientCodec, serverCodec, serverRequestMessageCodec } from "./generated/codec.ts";

/** Tests the codec objects that `hawser generate` writes for clients and state machines. */
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));
const project = new Project({ tsConfigFilePath: join(root, "tsconfig.json"), skipAddingFilesFromTsConfig: true });

/** Each family has a message with the field `amount` of type `MessageCodec`, a name that conflicts with a codec. */
function schema(frame: string, families: readonly string[]): string {
  const messages = families.map(
    (name) => `  ${name}:\n    Count: { tag: 1, doc: "Counts.", fields: { amount: MessageCodec } }\n`,
  );
  return `protocol: small
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
  ${frame.includes("version") ? '2: { status: draft, packing: byte, doc: "Second." }' : ""}
frame: ${frame}
types:
  MessageCodec: { doc: "How many.", struct: { count: { type: u8, example: 3, doc: "The number." } } }
messages:
${messages.join("")}`;
}

/** Generates the codec of a schema, compiles it under this project's rules, and loads it. */
async function build(text: string): Promise<Readonly<Record<string, unknown>>> {
  const loaded = loadSchema(text, "small.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  const wireImport = "../../../../../runtime/wire/index.ts";
  const options = { emit: ["typescript"], wireImport, importExtension: ".ts", sourceName: "small.yaml" } as const;
  const target = mkdtempSync(join(folder, "schema-"));
  const files = generate(loaded.document, options).map(({ name, text: written }) => {
    writeFileSync(join(target, name), written);
    return project.addSourceFileAtPath(join(target, name));
  });
  const problems = files.flatMap((file) => file.getPreEmitDiagnostics());
  expect(project.formatDiagnosticsWithColorAndContext(problems)).toBe("");
  return import(join(target, "codec.ts"));
}

test.each(["{ tag: u8 }", "{ version: u8, tag: u8 }"])(
  "the definition of a service compiles with the frame %s",
  async (frame) => {
    const text = schema(frame, ["command", "result"]).replace(/(result:\n +)Count/, "$1Counted");
    const table = "tables: { counts: { tag: 1, row: MessageCodec, key: [count] } }";
    expect(await build(`${text}${table}\nflows: { count: { ask: Count, answer: [Counted] } }`)).toHaveProperty(
      "rowMessageCodec",
    );
  },
);

test("there are codecs for every payload of a session, in the directions that each side needs", () => {
  expectTypeOf<keyof typeof clientCodec | keyof ReturnType<typeof tickets.clientCodec>>().toEqualTypeOf<
    keyof ClientCodec
  >();
  expectTypeOf<keyof typeof serverCodec | keyof ReturnType<typeof tickets.serverCodec>>().toEqualTypeOf<
    keyof StateMachineCodec
  >();
  expectTypeOf(clientCodec).toExtend<ClientCodec>();
  expectTypeOf(serverCodec).toExtend<StateMachineCodec>();
  const command = { type: "Call", times: 5 } as const;
  expect(serverCodec.command.decode(clientCodec.command.encode(command))).toEqual(command);
  expect(serverCodec.snapshot.decode).toBeTypeOf("function");
  expect(Object.keys(clientCodec.result)).toEqual(["decode"]);
  expect(Object.keys(serverRequestMessageCodec)).toEqual(["encode", "decode"]);
});

test("codecs of a schema whose frames say their version write the one that they are given, and read all", async () => {
  const codec = await build(schema("{ version: u8, tag: u8 }", ["command", "snapshot"]));
  const message = { type: "Count", amount: { count: 7 } };
  const call = (name: string, version: number) => Reflect.apply(codec[name] as () => unknown, undefined, [version]);
  for (const [name, part] of [
    ["serverCodec", "snapshot"],
    ["commandMessageCodec", undefined],
  ] as const) {
    const [first, second] = [1, 2].map((version) => {
      const made = call(name, version) as Record<string, unknown>;
      return (part === undefined ? made : made[part]) as {
        encode(value: unknown): Uint8Array;
        decode(bytes: Uint8Array): unknown;
      };
    });
    expect([...(first?.encode(message) ?? [])]).toEqual([1, 1, 7]);
    expect([...(second?.encode(message) ?? [])]).toEqual([2, 1, 7]);
    expect(first?.decode(Uint8Array.of(2, 1, 7))).toEqual(message);
  }
  expect(Object.keys(call("clientCodec", 1) as object)).toEqual(["command"]);
});

test("names of a schema do not get in the way", async () => {
  const codec = await build(schema("{ tag: u8 }", ["read", "write", "client", "server", "command"]));
  expect(codec).toMatchObject({
    readMessageCodec: { encode: codec["encodeReadMessage"], decode: codec["decodeReadMessage"] },
    writeMessageCodec: { encode: codec["encodeWriteMessage"], decode: codec["decodeWriteMessage"] },
    clientMessageCodec: { encode: codec["encodeClientMessage"], decode: codec["decodeClientMessage"] },
    clientCodec: { command: { encode: codec["encodeCommandMessage"] } },
    serverCodec: { command: { decode: codec["decodeCommandMessage"] } },
  });
});

test("a schema's types may have the names of TypeScript's own", async () => {
  const names =
    `ReturnType Parameters Partial Required Omit Pick Exclude NonNullable Awaited Promise Iterable ReadonlyMap Map
    Set Object Number BigInt Math String Error JSON Symbol Date DataView ArrayBuffer`.split(/\s+/);
  const types = names.map((name) => `  ${name}: { enum: [One, Two] }`).join("\n");
  const fields = `{ id: id, big: i64, share: f64, tags: list<bytes>, ${names.map((name, at) => `field${at}: ${name}`)} }`;
  const parts = `tables: { items: { fields: ${fields} } }\njobs: { Mail: {} }\ncommands: { Put: { args: ${fields} } }`;
  const text = `service: shop\ntypes:\n${types}\n${parts}\nqueries: { List: { pages: Item } }\n`;
  expect(await build(text.replace("{ fields:", "{ row: Item, fields:"))).toHaveProperty("workMessageCodec");
});

test("a field compiles whose condition excludes some of its cases", async () => {
  const modes = [
    ["Byte", "1", "2"],
    ["Mode", "One", "Two"],
    ["Byte", "1", "4..9"],
  ];
  const messages = modes.map(([type, one, other], tag) => {
    const field = `{ type: Byte, when: mode=${one}, by: mode, cases: { "${one},${other}": Big } }`;
    return `    M${tag}: { tag: ${tag}, doc: d, fields: { mode: ${type}, address: ${field} } }`;
  });
  const codec = await build(`protocol: small
doc: d
frame: { tag: u8 }
types:
  Byte: { type: u8, example: 1, doc: d }
  Big: { type: u64, example: 1, doc: d }
  Mode: { enum: u8, doc: d, values: { One: { tag: 1, doc: d }, Two: { tag: 2, doc: d } } }
messages:
  any:
${messages.join("\n")}
`);
  expect(codec).toHaveProperty("anyMessageCodec");
});

test("a schema without families of a session has no codec for either side of one", async () => {
  const codec = await build(schema("{ tag: u8 }", ["greeting"]));
  expect(Object.keys(codec).filter((name) => name.endsWith("Codec"))).toEqual(["greetingMessageCodec"]);
});

test("a program that does not use them has none of them in its bundle", () => {
  const program = (names: string) =>
    `export { ${names} } from ${JSON.stringify(join(root, "test/codegen/generated/codec.ts"))};`;
  const bundled = (names: string) => {
    const stdin = { contents: program(names), resolveDir: root };
    const conditions = ["hawser-source"];
    const { outputFiles } = buildSync({ stdin, conditions, bundle: true, minify: true, format: "esm", write: false });
    return outputFiles.map(({ text }) => text).join("");
  };
  const functions = bundled("encodeCommandMessage");
  expect(functions).not.toContain("decode:");
  expect(functions).not.toContain("encode:");
  expect(bundled("encodeCommandMessage, commandMessageCodec")).toContain("decode:");
});

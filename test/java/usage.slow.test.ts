import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { runtimeClasses } from "../../codegen/emit/java/names.ts";
import { runtimeSource } from "../../codegen/emit/runtime-source.ts";
import { writeOutput } from "../../codegen/output.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { newDirectory } from "../support/directories.ts";
import { compileJava, isJavaMissing, javaCommand, javaSources, outputOf } from "../support/java.ts";
import { lineSchema, lines } from "../support/line-schemas.ts";
import { javaOf, many, schemaOf } from "./schemas.ts";

const byte = { type: "u8", example: 1 };
const messages = {
  Say: { text: { type: "string<u32>", pattern: "(?:ab|[^b])*", example: "a" } },
  Blobs: {
    named: { type: "map<u8, string<u8>, list<u8, bytes<u8>>>", example: {} },
    last: { type: "bytes<u8>?", example: "a" },
  },
  Count: { small: byte, large: { type: "u64", range: "..18446744073709551614", example: 1 } },
  Choose: { kind: { ...byte, example: 0 }, value: { ...byte, by: "kind", cases: { 1: "list<u8, string<u8>>" } } },
  Grow: { tree: { type: "Tree" } },
  Host: { address: { type: "ipv6", example: "::1" } },
};
const types = { Tree: { type: "list<u8, Tree>", depth: 100, example: [] } };

describe.skipIf(isJavaMissing())("generated Java (needs javac and mvn)", () => {
  test("handles null, arrays, unsigned numbers, surrogates and streams", async () => {
    const onLines = many(lines.length, "line", (index) => lineSchema(lines[index]?.[0] ?? ""));
    const classes = await compiled(
      { usage: schemaOf(messages, types), ...onLines },
      join(import.meta.dirname, "Usage.java"),
    );
    expect((await outputOf(javaCommand([classes], "Usage"))).trimEnd().split("\n")).toEqual([
      "text: Blobs[named={a=[0x01]}, last=Optional[0xff]]",
      "equal: true",
      "different: false",
      "null field: ERR_WIRE_INVALID_VALUE Say.text is null, expected a value",
      "null optional: ERR_WIRE_INVALID_VALUE Blobs.last is null, expected a value",
      'null element: ERR_WIRE_INVALID_VALUE Blobs.named["a"][1] is null, expected a value',
      "lone surrogate: ERR_WIRE_INVALID_UTF8 Say.text is not valid UTF-8",
      "replacement character: 0100000003efbfbd",
      "encoded surrogate: ERR_WIRE_INVALID_UTF8 Say.text is not valid UTF-8",
      "long repetition: 400005",
      "unsigned: 03fffffffffffffffffe",
      "negative: ERR_WIRE_OUT_OF_RANGE Count.small is -1, the smallest is 0",
      "above the range: ERR_WIRE_OUT_OF_RANGE Count.large is 18446744073709551615, the largest is 18446744073709551614",
      "wrong type: ERR_WIRE_INVALID_VALUE Choose.value is Long, expected Integer, as kind says",
      "wrong element: ERR_WIRE_INVALID_VALUE Choose.value is another List, expected List<String>, as kind says",
      `deep: ERR_WIRE_TOO_DEEP Grow.tree${"[0]".repeat(100)} is nested more than 100 deep`,
      "deepest: true",
      "zone: ERR_WIRE_INVALID_VALUE Host.address is ::0%3, expected an IPv6 address",
      "mapped: 0600000000000000000000ffff0a000001",
      "incomplete: Optional.empty",
      "complete: Optional[Say[text=a]]",
      "announced: ERR_WIRE_TOO_LARGE frame has 2147483652 bytes, maxSize is 8",
      "rest: 017fffffff",
      ...["slip", "hdlc", "cobs", "delimiter"].map((kind, index) => `${kind}: ${lines[index]?.[1]}`),
      "opening: Optional[Hello[number=7]]",
      "no opening: Optional[Data[data=0xaa]]",
    ]);
  });

  test("compiles if messages and fields have the names that the generated code uses", async () => {
    const others = {
      scaled: { ...byte, scale: 0.5 },
      wide: { type: "string<u8>", encoding: "utf-16le", example: "a" },
      sum: { type: "check<u32, crc32>" },
      id: { type: "uuid", example: "00112233-4455-6677-8899-aabbccddeeff" },
    };
    const base = { ...messages, Others: others };
    const sources = [
      ...javaOf(schemaOf(base, types)).map(({ text }) => text),
      ...runtimeClasses.map((name) => runtimeSource(`java/runtime/${name}.java`)),
      "Record Enum Error Exception clone finalize getClass notify notifyAll wait",
    ];
    const code = sources.join("\n").replaceAll(/\/\*.*?\*\/|\/\/[^\n]*/gs, "");
    const isAllowed = (message: string, field: string) =>
      loadSchema(schemaOf({ [message]: { [field]: byte } }), "a.yaml").ok;
    const typeNames = [...new Set(code.match(/\b[A-Z][a-z][A-Za-z\d]*\b/g))].filter(
      (name) => name !== "Tree" && isAllowed(name, "a"),
    );
    const fieldNames = [...new Set(code.match(/\b[a-z][A-Za-z\d]*\b/g))].filter((name) => isAllowed("A", name));
    const named = typeNames.map((name, index) => {
      const fields = fieldNames.filter((_, at) => at % typeNames.length === index);
      return [name, Object.fromEntries(fields.map((field) => [field, messages.Blobs.last]))];
    });
    expect(typeNames).toEqual(expect.arrayContaining(["Math", "WireWriter", "ByteBuffer"]));
    await compiled({ data: schemaOf({ ...Object.fromEntries(named), ...base }, types) });
  });

  test("compiles at the limits of a class file", async () => {
    const text = { type: "string<u16>?", length: "1..9", pattern: "[a-z]+", not: ["b"], example: "a" };
    const values = many(3000, "Value", (index) => ({ tag: 2 ** 32 - 1 - 7 * index, doc: "Any." }));
    await compiled({
      fields: schemaOf({ Texts: many(254, "text", () => text), Longs: many(127, "long", () => messages.Count.large) }),
      values: schemaOf({ Pick: { kind: { type: "Kind" } } }, { Kind: { enum: "u32", values } }),
      messages: schemaOf(many(600, "Message", () => ({ byte }))),
    });
  });
});

/** Compiles schemas by the names of their packages, and returns the folder of the classes. */
async function compiled(schemas: Readonly<Record<string, string>>, ...programs: readonly string[]): Promise<string> {
  const folder = newDirectory();
  for (const [name, schema] of Object.entries(schemas)) await writeOutput(folder, javaOf(schema, name));
  await compileJava([...javaSources(folder), ...programs], join(folder, "classes"));
  return join(folder, "classes");
}

import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommand } from "../../cli/command.ts";
import { generateCommand } from "../../cli/generate/generate.ts";
import { processOutput } from "../../cli/process-output.ts";
import { sharedDirectory } from "../support/directories.ts";
import { minimalSchema, type SchemaParts } from "./minimal-schema.ts";

/** `npm run verify -- conformance` runs the codecs in C. These tests are about the command and the texts of its files. */
const parent = sharedDirectory();

async function generated(schema: string, emit = "c", functions?: string) {
  const folder = mkdtempSync(join(parent, "schema-"));
  const [path, out] = [join(folder, "small.yaml"), join(folder, "out")];
  writeFileSync(path, schema);
  if (functions !== undefined) writeFileSync(join(folder, "own.c"), functions);
  const errors: string[] = [];
  const output = { ...processOutput, print: () => {}, printError: (line: string) => void errors.push(line) };
  const status = await runCommand(
    "hawser",
    () => generateCommand.run([path, "--out", out, "--emit", emit], output),
    output,
  );
  const names = existsSync(out) ? readdirSync(out) : [];
  return { status, errors: errors.join("\n"), names, text: (name: string) => readFileSync(join(out, name), "utf8") };
}

test("the header has the docs of the schema, and the bounds of frames and arena", async () => {
  const { names, text } = await generated(
    minimalSchema({ fields: 'parts: { type: "list<u8, u32>", example: [1], doc: "All parts." }' }),
  );
  expect(names).toEqual(["small.c", "small.h"]);
  expect(text("small.h")).toContain("   * All parts.\n");
  expect(text("small.h")).toContain(`#define SMALL_CLIENT_MESSAGE_FRAME_MAX ${1 + 1 + 255 * 4}u\n`);
  expect(text("small.h")).toContain(`#define SMALL_CLIENT_MESSAGE_ARENA_MAX ${255 * 4 + 7}u\n`);
  expect(text("small.c").match(/^#include .*/gm)).toEqual(['#include "small.h"', "#include <string.h>"]);
});

test("the header has the bounds of fields, and an arena that an array can have", async () => {
  const { text } = await generated(
    minimalSchema({ fields: 'name: { type: "string<u8>?", length: 1..39, example: a, doc: "A name." }' }),
  );
  expect(text("small.h")).toContain("#define SMALL_PING_NAME_LENGTH_MAX 39u\n");
  expect(text("small.h")).toContain("#define SMALL_CLIENT_MESSAGE_ARENA_MAX 1u\n");
});

const withPattern = minimalSchema({
  fields: 'name: { type: string<u8>, pattern: "[a-z]+", example: a, doc: "A name." }',
});

test("a pattern is refused by name, and nothing is written", async () => {
  const { status, errors, names } = await generated(withPattern, "typescript,c");
  expect({ status, names }).toEqual({ status: 2, names: [] });
  expect(errors).toContain("small.yaml: C cannot check the pattern [a-z]+ in Ping.name; remove it");
});

test("all outputs are those that they were before C", async () => {
  const { status, names } = await generated(withPattern, "all");
  expect(status).toBe(0);
  expect(names.filter((name) => /\.[ch]$/.test(name))).toEqual([]);
});

const withFunction = minimalSchema({
  fields: 'flag: { type: function<flag>, example: true, doc: "A flag." }',
  more: "functions: ./own.ts",
});
const own = `typedef bool small_flag_value;

/* A comment

   with an empty line. */
static ptrdiff_t read_flag_value(wire_codec *w, ptrdiff_t at, ptrdiff_t end, small_flag_value *flag) {
  if (at >= end) return -1;

  *flag = w->data[at] == '}';
  return at + 1;
}

static bool write_flag_value(wire_codec *w, const small_flag_value *flag) {
  wire_put8(w, *flag ? '}' : 0);
  return true;
}
`;

test("missing functions are named", async () => {
  const { status, errors } = await generated(withFunction);
  expect(status).toBe(2);
  expect(errors).toContain("C needs small_flag_value, read_flag_value, write_flag_value; write them into ./own.c");
});

test.each([
  ["a clean file", own],
  ["a file from Windows", `\ufeff${own.trimEnd().replaceAll("\n", "\r\n")}`],
  ["a file without empty lines", own.replaceAll("\n\n", "\n")],
])("the types of %s go into the header, and its functions into the source", async (_, functions) => {
  const { errors, text } = await generated(withFunction, "c", functions);
  expect(errors).toBe("");
  expect(text("small.h")).toContain("\n\ntypedef bool small_flag_value;\n\n");
  expect(text("small.c")).toMatch(/\n\n\/\* A comment\s+with an empty line. \*\/\nstatic ptrdiff_t read_flag_value/);
  expect(text("small.c")).toContain("  wire_put8(w, *flag ? '}' : 0);\n  return true;\n}\n");
  expect(text("small.c")).toContain("void wire_put8(");
});

test("the runtime has what the guide offers to own functions, and those for NTP and CoAP need no more", () => {
  const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
  const guide = read("docs/protocols/generating.md").split("\n### C\n")[1] ?? "";
  const offered = guide.replaceAll("lamp_", "proto_").match(/(?<=`)\w+ \*?wire_\w+\([^`]*/g) ?? [];
  expect(offered).toHaveLength(10);
  for (const signature of offered) expect(read("codegen/emit/c/runtime/wire.c")).toContain(` ${signature} {`);
  const own = ["ntp", "coap"].map((name) => read(`schema/protocols/${name}-functions.c`)).join();
  for (const used of own.match(/\b(?:wire_|WIRE_|w->)\w+/g) ?? []) expect(guide).toMatch(new RegExp(`\\b${used}\\b`));
});

const byte = '{ type: u8, example: 1, doc: "A." }';
const message = (name: string, tag: number) => `    ${name}: { tag: ${tag}, doc: "A." }`;
const scaled = (scale: number) => `{ type: u8, scale: ${scale}, example: 0, doc: "A." }`;

test.each<readonly [emit: string, parts: SchemaParts, refusal: string]>([
  [
    "c",
    {
      types: 'Motor: { doc: "A.", enum: u8, values: { Stop: { tag: 1, doc: "A." } } }',
      fields: "motor: Motor",
      more: message("MotorStop", 2),
    },
    "in C, SMALL_MOTOR_STOP would be both the value Motor.Stop and the message MotorStop of ClientMessage; rename the newer one",
  ],
  ...["c", "rust"].flatMap((emit) => [
    [
      emit,
      { types: `PingRate: ${scaled(0.5)}`, fields: `rate: ${scaled(0.1)}\nother: PingRate` },
      "would be both the scale of PingRate and the scale of Ping.rate",
    ] as const,
    [
      emit,
      {
        types: 'Part: { doc: "A.", union: u8, size: u8, unknown: keep, cases: { Unknown: { tag: 1, doc: "A." } } }',
        fields: "part: Part",
      },
      "and the unknown case of Part",
    ] as const,
  ]),
])("%s refuses two things with one name: %#", async (emit, parts, refusal) => {
  const { status, errors, names } = await generated(minimalSchema(parts), emit);
  expect({ status, names }).toEqual({ status: 2, names: [] });
  expect(errors).toContain(refusal);
});

test("usual names do not clash with those that the generator derives", async () => {
  const { errors, text } = await generated(
    minimalSchema({
      types: `Text: { doc: "A.", struct: { a: ${byte} } }
        TextList: { type: "list<u8, Text>", doc: "A." }
        ClientMessageType: ${byte}
        PingRate: ${scaled(0.5)}`,
      fields: `all: TextList
        words: { type: "list<u8, string<u8>>", example: [a], doc: "A." }
        kind: ClientMessageType
        rate: PingRate
        saHandler: ${byte}`,
      more: [message("V2", 2), message("DecodeClientMessage", 3)].join("\n"),
    }),
  );
  expect(errors).toBe("");
  for (const line of [
    "typedef small_list_of_text_ small_text_list;",
    "small_list_of_text words;",
    "typedef uint8_t small_client_message_type;",
    "small_type_of_client_message type;",
    "uint8_t sa_handler_;",
    "SMALL_V2_,",
    "struct small_decode_client_message_ {",
    "small_decode_client_message(",
  ])
    expect(text("small.h")).toContain(line);
  expect(text("small.h").match(/#define SMALL_PING_RATE_SCALE/g)).toHaveLength(1);
});

test.each([
  ["c", "small.h", "uint8_t $;"],
  ["rust", "small/messages.rs", "pub $: u8,"],
])("an acronym stays one word in %s", async (emit, file, line) => {
  const names = { userIDs: "user_ids", useIPv6: "use_ipv6", lastDNSId: "last_dns_id", isTLSUsed: "is_tls_used" };
  const fields = Object.keys(names).map((name) => `${name}: ${byte}`);
  const { text } = await generated(minimalSchema({ fields: fields.join("\n") }), emit);
  for (const name of Object.values(names)) expect(text(file)).toContain(line.replace("$", name));
});

test("bytes that are filled can have a shorter example", async () => {
  const fields = (more: string) => minimalSchema({ fields: `name: { type: "bytes[3]", ${more}, doc: "A." }` });
  expect((await generated(fields("fill: 32, example: a"), "vectors")).errors).toBe("");
  expect((await generated(fields("fill: 32, example: abcd"))).errors).toContain("has 3 bytes, this has 4");
  expect((await generated(fields("example: a"))).errors).toContain("has 3 bytes, this has 1");
});

test.each([
  ["int8", "Max", "INT8_MAX_"],
  ["uint", "Least16Width", "UINT_LEAST16_WIDTH_"],
  ["ptrdiff", "Min", "PTRDIFF_MIN_"],
  ["size", "Max", "SIZE_MAX_"],
  ["interbus", "Max", "INTERBUS_MAX"],
])("the message of %s named %s is %s, beside the macros of stdint.h", async (protocol, name, constant) => {
  const schema = minimalSchema({ more: message(name, 2) }).replace("protocol: small", `protocol: ${protocol}`);
  expect((await generated(schema)).text(`${protocol}.h`)).toMatch(new RegExp(`\\b${constant}\\b`));
});

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { allCommands } from "../../cli/all-commands.ts";
import { lintCommand } from "../../cli/schema/lint.ts";
import { renderExplanation } from "../../codegen/explain/render-explanation.ts";
import { parseHex } from "../../codegen/hex/parse-hex.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { lintSchema } from "../../codegen/schema/lint/lint-schema.ts";
import { lints } from "../../codegen/schema/lint/lints.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { rules } from "../../codegen/schema/rules.ts";
import type { OwnType } from "../../runtime/wire/own-type.ts";
import { buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";
import { runHawser } from "../support/run-hawser.ts";

const read = (page: string) => readFileSync(new URL(`../../docs/${page}`, import.meta.url), "utf8");
const reference = ["schema", "schema-frames"].map((page) => read(`reference/${page}.md`)).join("\n");
const guide = read("protocols/generating.md");
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

describe("the manual of the schema language", () => {
  test("leaves the list of rules to hawser check --rules", async () => {
    const printed = Object.entries(rules).map(([id, { summary }]) => `${id}  ${summary}\n`);
    expect(await runHawser(["check", "--rules"])).toMatchObject({ exitCode: 0, printed: printed.join("") });
    expect(await runHawser(["check", "--rules", "orders.yaml"])).toMatchObject({ exitCode: 2 });
  });

  test("leaves the list of lints and their reasons to hawser lint --help", () => {
    for (const [id, { summary, reason }] of Object.entries(lints)) {
      expect(lintCommand.usage.replaceAll(/\s+/g, " ")).toContain(`${id} ${summary} ${reason} `);
    }
  });

  test("names every command", () => {
    for (const { name } of allCommands) expect(read("reference/commands.md")).toContain(`\`hawser ${name}\``);
  });

  test("shows what bytes mean as it is", () => {
    const [, text = ""] = /```yaml\n(# yaml-language-server[\s\S]*?)```/.exec(reference) ?? [];
    const [, command = ""] =
      /\nnpx hawser explain --schema orders\.yaml --family client \\\n([0-9a-f ]+)\n/.exec(guide) ?? [];
    const loaded = loadSchema(text, "orders.yaml");
    if (!loaded.ok) throw new Error("the schema is fine");
    const model = lowerSchema(loaded.document);
    const frame = parseHex(command);
    const table = renderExplanation(readFrame(frame, model, "client"), frame, model);
    expect(guide).toContain(`\`\`\`\n${table}\n\`\`\``);
  });

  test("shows a whole schema that is fine, and could not be better", () => {
    const [, text = ""] = /```yaml\n(# yaml-language-server[\s\S]*?)```/.exec(reference) ?? [];
    const result = loadSchema(text, "orders.yaml");
    expect(result.ok ? "" : renderDiagnostics(result.diagnostics)).toBe("");
    expect(result.ok).toBe(true);
    expect(renderDiagnostics(lintSchema(text, "orders.yaml").diagnostics)).toBe("");
  });

  test("shows a diagnostic as it is", () => {
    const [, schema = ""] = /```yaml\n(# yaml-language-server[\s\S]*?)```/.exec(reference) ?? [];
    const result = loadSchema(schema.replace("items: Items", 'items: "list<u16, Item?>"'), "orders.yaml");
    if (result.ok) throw new Error("the schema is bad");
    const [first] = result.diagnostics.filter(({ rule }) => rule === "T001");
    expect(first).toBeDefined();
    expect(guide).toContain(renderDiagnostics(first === undefined ? [] : [first]));
  });

  test("shows a protocol that exists, with its bytes", async () => {
    const [, schema = ""] = /```yaml\n(protocol: mqtt\n[\s\S]*?)```/.exec(reference) ?? [];
    const [, text = "", bytes = ""] =
      /^`(\{ type: "Publish"[^`]*)` becomes ([\s\S]*?\(payload\))/m.exec(reference) ?? [];
    const hex = [...bytes.matchAll(/`([0-9a-f ]+)`/g)].map(([, digits = ""]) => digits).join("");
    const payload = new TextEncoder().encode("on");
    const packet = { ...parse(text.replace("payload }", "payload: on }")), payload };
    expect(renderDiagnostics(lintSchema(schema, "mqtt.yaml").diagnostics)).toBe("");
    const codec = (await buildCodec(documentOf(schema), folder)).get("packet");
    const frame = codec?.encode(packet, 1) ?? new Uint8Array();
    expect(Buffer.from(frame)).toEqual(Buffer.from(hex.replaceAll(" ", ""), "hex"));
    expect(codec?.decode(frame)).toEqual(packet);
  });

  test("shows fields that share bytes, with their bytes", async () => {
    const [, schema = "", hex = ""] = /```yaml\n(protocol: corrections\n.*?)```.*?`(.*?)`/s.exec(reference) ?? [];
    const codec = (await buildCodec(documentOf(schema), folder)).get("station");
    const frame = codec?.encode({ type: "Observations", satellites: [{ id: 12, lock: 127 }] }, 1);
    expect(frame).toEqual(parseHex(hex));
  });

  test.each(["Unions with a size", "Integer keys, wide enums and BCD"])("shows the bytes in %j", async (heading) => {
    const section = reference.slice(reference.indexOf(`## ${heading}`));
    const [, types, type, text = "", hex = ""] =
      /```yaml\n(.*?)```\s+The `(\w+)` `(.*?)` is `(.*?)`/s.exec(section) ?? [];
    const schema = `protocol: p\ndoc: Any.\nframe: {}\n${types}messages: { m: { M: { doc: Any., fields: { value: ${type} } } } }`;
    const codec = (await buildCodec(documentOf(schema), folder)).get("m");
    const message = { type: "M", value: parse(text) };
    expect(codec?.encode(message, 1)).toEqual(parseHex(hex));
    expect(codec?.decode(parseHex(hex))).toEqual(message);
  });

  test.each([
    ["", "type: u8", "frame: {}"],
    ["frame: {}", 'type: "map<u8, u16, u8>"', "list<L, Entry>"],
    ["frame: {}", "enum: u64, values: { A: { tag: 1, doc: Any. } }", "{ type: u32, value: 0 }"],
    ["frame: {}", "type: bcd", "list[4, Digit]"],
    ["frame: {}", "type: string<u8>, encoding: bcd", "list[4, Digit]"],
  ])("agrees with the hint for %j and %j", (frame, type, hint) => {
    const messages = "messages: { m: { M: { doc: Any., fields: { value: Value } } } }";
    const schema = `protocol: p\ndoc: Any.\n${frame}\ntypes: { Value: { ${type}, doc: Any. } }\n${messages}`;
    expect(() => documentOf(schema)).toThrow(hint);
  });

  test("shows a valid service in the short form", () => {
    const [, schema = ""] = /```yaml\n([\s\S]*?)```/.exec(read("reference/short-form.md")) ?? [];
    expect(Object.keys(documentOf(schema).flows ?? {})).toHaveLength(4);
  });

  test("shows how M-Bus has the same length twice", async () => {
    const [, outer, inner] = /the same length twice.*?`(sized<.*?>)`.*?`data: (.*?)`/.exec(reference) ?? [];
    const schema = `protocol: meter
doc: The long frame of M-Bus.
frame: { tag: u8 }
types:
  Body:
    doc: All behind the first length.
    struct:
      size: u8
      start: { type: u8, value: 0x68 }
      address: { type: "bytes[3]", example: abc, doc: Any. }
      data: { type: ${inner}, example: ab, doc: Any. }
      sum: check<u8, sum-8, address>
      stop: { type: u8, value: 0x16 }
messages: { packet: { Long: { tag: 0x68, doc: Any., fields: { body: { type: "${outer}", doc: Any. } } } } }`;
    const codec = (await buildCodec(documentOf(schema), folder)).get("packet");
    const message = { type: "Long", body: { address: Uint8Array.of(8, 1, 0x72), data: Uint8Array.of(0x61, 0x62) } };
    expect(Buffer.from(codec?.encode(message, 1) ?? []).toString("hex")).toBe("6805056808017261623e16");
    for (const hex of ["6805046808017261623e16", "6806056808017261623e1600"])
      expect(() => codec?.decode(Buffer.from(hex, "hex"))).toThrow("Long.body");
  });

  test("shows a function for a type of its own that works", async () => {
    const [, source = ""] = /```ts\n(import type \{ CustomCodec[\s\S]*?)```/.exec(reference) ?? [];
    writeFileSync(join(folder, "functions.ts"), source);
    const { netstring }: { readonly netstring: OwnType<string> } = await import(join(folder, "functions.ts"));
    const target = new Uint8Array(netstring.sizeMax("héllo"));
    const end = netstring.write("héllo", target, 1, { start: 0, memory: new Map() });
    expect(Buffer.from(target.subarray(1, end)).toString()).toBe("6:héllo");
    expect(netstring.read(target, 1, end)).toEqual({ value: "héllo", end });
    expect(() => netstring.read(target, 1, end - 1)).toThrow("is longer than the message");
    expect(() => netstring.read(target, 2, end)).toThrow("does not begin with a length");
  });
});

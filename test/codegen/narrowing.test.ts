import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Project } from "ts-morph";
import { beforeAll, expect, test } from "vitest";
import { loadSchema } from "../../codegen/schema/load.ts";
import { buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";

const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

const start = `
import { decodeAnyMessage, encodeAnyMessage } from "./codec.ts";
import type { AnyMessage, Entry, Kind, Point, Table } from "./messages.ts";
declare const frame: Uint8Array;
const { message } = decodeAnyMessage(frame);
`;

const programs = {
  "a check of the field that decides narrows the other one": `
    if (message.type === "Table")
      for (const entry of message.entries) {
        if (entry.kind === "Place") entry.data satisfies Point;
        else if (entry.kind === "Text") entry.data satisfies string;
        else entry.data satisfies Uint8Array;
        // @ts-expect-error: the case has another type
        if (entry.kind === "Text") entry.data satisfies Point;
        // @ts-expect-error: nothing has narrowed it
        entry.data satisfies Point;
      }
    if (message.type === "Small") {
      if (message.form === 2) message.value satisfies Point;
      if (message.form === 9) message.value.byteLength;
      if (message.width === 8) message.count satisfies bigint;
      if (message.width === 4) message.count satisfies number;
    }
    if (message.type === "Wide" && message.form === 1) message.value.toUpperCase();`,
  "programs build, spread and extend values whose fields the compiler cannot match": `
    declare const kind: Kind;
    declare const data: Entry["data"];
    const entry: Entry = { age: 1, kind, data };
    const table: Table = { type: "Table", entries: [entry, { ...entry, data: "a" }, { age: 1, kind, data }] };
    encodeAnyMessage(table, 1);
    if (message.type === "Table")
      encodeAnyMessage({ ...message, entries: message.entries.map((one) => ({ ...one, kind, data })) }, 1);
    export interface Cached extends Entry { readonly until: number }
    export class Own implements Entry { age = 1; kind = kind; data = data }`,
  "variables that a decoder has initialized take values of the declared types": `
    declare function changed(entry: Entry): Entry;
    declare const other: AnyMessage;
    export let last = message;
    last = other;
    if (message.type === "Table") {
      const entries = [...message.entries];
      entries.push(...entries.map(changed));
      let table = message;
      table = { ...table, entries: table.entries.map(changed) };
      table = { ...table, entries: table.entries.map((one) => ({ ...one, age: 2 })) };
      table = { ...table, entries: table.entries.map((one) => (one.kind === "Text" ? { ...one, data: "b" } : one)) };
      // @ts-expect-error: no type both narrows and takes a new object with any pair of the two fields
      table = { ...table, entries: table.entries.map((one) => ({ ...changed(one), age: 2 })) };
      let declared: Table = table;
      declared = { ...declared, entries: table.entries.map((one) => ({ ...changed(one), age: 2 })) };
    }
    if (message.type === "Small" || message.type === "Wide") {
      let form = message.form;
      form = frame.length;
      if (message.form === 7) void form;
    }`,
};

const project = new Project({
  tsConfigFilePath: join(import.meta.dirname, "../../tsconfig.json"),
  skipAddingFilesFromTsConfig: true,
  compilerOptions: { noUnusedLocals: false, isolatedDeclarations: false },
});

beforeAll(async () => {
  const loaded = loadSchema(readFileSync(join(import.meta.dirname, "emit/narrowing.yaml"), "utf8"), "narrowing.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  await buildCodec(loaded.document, folder);
  const target = join(folder, readdirSync(folder)[0] ?? "");
  for (const [index, text] of Object.values(programs).entries())
    writeFileSync(join(target, `program-${index}.ts`), start + text);
  project.addSourceFilesAtPaths(join(target, "*.ts"));
});

test.each(Object.keys(programs).map((name, index) => [name, index] as const))("%s", (_, index) => {
  const files = [`program-${index}.ts`, "codec.ts", "messages.ts"].map((name) => project.getSourceFileOrThrow(name));
  expect(project.formatDiagnosticsWithColorAndContext(files.flatMap((file) => file.getPreEmitDiagnostics()))).toBe("");
});

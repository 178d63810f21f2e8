import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { packageOptions } from "../../../../cli/generate/package-options.ts";
import { emitC, typesOf } from "../../../../codegen/emit/c/emit-c.ts";
import { familyNames } from "../../../../codegen/emit/c/emit-entries.ts";
import { fileName } from "../../../../codegen/emit/c/names.ts";
import type { CTypes, Member } from "../../../../codegen/emit/c/value-types.ts";
import type { Family } from "../../../../codegen/model/model.ts";
import { isVersioned } from "../../../../codegen/plan/frame-parts.ts";
import type { Shape } from "../../../../codegen/plan/shapes.ts";
import { run, runStep } from "../../run-command.ts";
import { cachedBuild } from "../cached-build.ts";
import { packageFolder } from "../language.ts";
import { type CheckedSchema, root } from "../schemas.ts";
import type { CValue } from "./c-value.ts";
import { ownType } from "./own-types.ts";

/** A compiler with its standard and other flags, and the emulator that runs its programs. */
export interface Machine {
  readonly compiler: readonly string[];
  readonly emulator?: string;
}

/** The generated code is clean with these flags. */
export const warnings: readonly string[] = ["-Wall", "-Wextra", "-Wconversion", "-Werror"];

export const sanitized: Machine = {
  compiler: ["gcc", "-std=c23", "-fsanitize=address,undefined", "-fno-sanitize-recover=all"],
};

/** What check.c says about a frame or message. The path is hexadecimal. */
export interface Answer {
  readonly version?: number;
  readonly frameMax?: number;
  readonly message?: CValue;
  readonly hex?: string;
  readonly code?: string;
  readonly path?: string;
  readonly offset?: number;
}

/** The generated code of a schema in a folder of its own, with the tables that the programs of the tests need. */
export class Program {
  readonly folder: string;
  /** The paths of the generated files, from that folder. */
  readonly header: string;
  readonly source: string;
  readonly #schema: CheckedSchema;

  constructor(parent: string, schema: CheckedSchema) {
    const { model, file } = schema;
    this.folder = join(parent, packageFolder(schema));
    this.header = `generated/${fileName(model.protocol)}.h`;
    this.source = this.header.replace(/h$/, "c");
    this.#schema = schema;
    mkdirSync(join(this.folder, "generated"), { recursive: true });
    for (const { name, text } of emitC(model, { sourceName: file, ...optionsOf(schema) }))
      writeFileSync(join(this.folder, "generated", name), text);
  }

  /** Builds a program of this folder, such as `check`, together with the codec. A warning about the codec is an error. */
  async build(name: string, { compiler }: Machine): Promise<void> {
    const { protocol, line } = this.#schema.model;
    const text = (name: string) => readFileSync(join(this.folder, name), "utf8");
    const lines = [
      "#define _POSIX_C_SOURCE 200809L",
      `#include "${this.header}"`,
      `#define WIRE(name) ${protocol}_wire_##name`,
      `#define CODE(name) ${protocol.toUpperCase()}_WIRE_##name`,
      `#define HAS_TRIMMING ${text(this.source).includes("wire_trim(")}`,
      `#define SIZE_OF_ROOM ${/_WIRE_SIZE_OF_ROOM (\d+)/.exec(text(this.source))?.[1] ?? "SIZE_MAX"}`,
      `#define HAS_CHECKS_OF_BYTES ${/if \(!w->is_full &&|wire_has\(wire_written/.test(text(this.source))}`,
      `#define HAS_STREAMS ${Number(text(this.header).includes("_wire_feed("))}`,
      `#define HAS_LINE ${Number(line !== undefined)}`,
      '#include "program.h"',
      new Tables(this.#schema, text(this.header)).toString(),
      `#include "${name}.c"\n`,
    ];
    writeFileSync(join(this.folder, "main.c"), lines.join("\n"));
    const inputs = { folder: this.folder, sources: [import.meta.dirname], tools: [[...compiler, "--version"]] };
    await cachedBuild({ ...inputs, program: name }, async () => {
      await runStep(this.folder, [...compiler, "-pedantic", ...warnings, "-c", this.source, "-o", "codec.o"]);
      await runStep(this.folder, [...compiler, "-O0", "-iquote", import.meta.dirname, "main.c", "codec.o", "-o", name]);
      return [];
    });
  }

  /** A task is `F family "frame"`, `M family version message`, or a stream as check.c says. Throws if the program fails. */
  async answers<One = Answer>(tasks: readonly string[], { emulator }: Machine): Promise<readonly One[]> {
    writeFileSync(join(this.folder, "tasks"), tasks.map((task) => `${task}\n`).join(""));
    const command = [...(emulator === undefined ? [] : [emulator]), join(this.folder, "check"), "tasks"];
    // The codecs allocate nothing, and the search for leaks does not work in every container.
    const { output, errors, status } = await run(this.folder, command, { ASAN_OPTIONS: "detect_leaks=0" });
    const lines = output.split("\n").slice(0, -1);
    if (status !== 0) throw new Error(`${errors.slice(0, 1_200)} for ${tasks[lines.length]?.slice(0, 500)}`);
    return lines.map((line) => JSON.parse(line));
  }
}

/** The spelling of a schema's types. */
export function typesIn(schema: CheckedSchema): CTypes {
  const types = spellings.get(schema) ?? typesOf(schema.model, optionsOf(schema).c?.functions);
  spellings.set(schema, types);
  return types;
}

const spellings = new WeakMap<CheckedSchema, CTypes>();

function optionsOf({ document, file }: CheckedSchema): ReturnType<typeof packageOptions> {
  return packageOptions(document, { schema: resolve(root, file), out: root, emit: ["c"] }, () => {});
}

/** The arrays `layouts` and `families` of program.h. */
class Tables {
  readonly #schema: CheckedSchema;
  readonly #header: string;
  readonly #types: CTypes;
  readonly #layouts: string[] = [];
  readonly #indexes = new Map<string, number>();
  readonly #functions: string[] = [];

  constructor(schema: CheckedSchema, header: string) {
    this.#schema = schema;
    this.#header = header;
    this.#types = typesIn(schema);
  }

  toString(): string {
    const families = this.#schema.model.all.families.map((family) => this.#family(family));
    return [
      ...this.#functions,
      `static const type_layout layouts[] = {\n${this.#layouts.join(",\n")}};`,
      `static const family_table families[] = {\n${families.join(",\n")}};`,
    ].join("\n");
  }

  #family(family: Family): string {
    const names = familyNames(this.#types, family);
    const version = isVersioned(this.#schema.model) ? "version, " : "";
    const has = (name: string) => new RegExp(`^\\S+ ${name}\\b`, "m").test(this.#header);
    const define = (result: string, parameters: string, value: string) => {
      const name = `call${this.#functions.length}`;
      this.#functions.push(`static ${result} ${name}(${parameters}) { return ${value}; }`);
      return name;
    };
    const giving = "WIRE(arena) *arena, void *message, uint32_t *version, WIRE(error) *error";
    const given = `arena, message, ${version}error`;
    const writing =
      "const void *message, uint32_t version, uint8_t *frame, size_t room, size_t *size, WIRE(error) *error";
    const measuring = "const void *message, uint32_t version, size_t *size, WIRE(error) *error";
    const members = [
      this.#shape({ kind: "union", name: family.typeName }),
      define("WIRE(code)", `const uint8_t *frame, size_t size, ${giving}`, `${names.decode}(frame, size, ${given})`),
      define("WIRE(code)", writing, `${names.encode}(message, ${version}frame, room, size, error)`),
      define("WIRE(code)", measuring, `${names.sizeOf}(message, ${version}size, error)`),
      define("size_t", "size_t size", has(names.arenaFor) ? `${names.arenaFor}(size)` : "SIZE_MAX"),
      ...[names.arenaMax, names.frameMax, names.lineMax].map((name) => (has(name) ? name : "SIZE_MAX")),
      ...[names.next, names.find, names.open].map((name) =>
        has(name) ? define("WIRE(code)", `void *reader, ${giving}`, `${name}(reader, ${given})`) : "NULL",
      ),
    ];
    return `{${members.join(", ")}}`;
  }

  /** Returns the index of a type's layout. */
  #layout(type: string, kind: string, otherSize = "0", members: () => readonly string[] = () => []): number {
    const known = this.#indexes.get(type);
    if (known !== undefined) return known;
    const index = this.#layouts.push("") - 1;
    this.#indexes.set(type, index);
    const all = members();
    const array = all.length === 0 ? "NULL" : `(const type_member[]){${all.join(", ")}}`;
    this.#layouts[index] = `{${kind}, sizeof(${type}), ${otherSize}, ${all.length}, ${array}}`;
    return index;
  }

  #shape(wanted: Shape): number {
    const types = this.#types;
    const shape = types.shapes.resolved(wanted);
    const type = types.text(shape);
    const members = (prefix: string) => () => types.members(shape).map((one) => this.#member(type, one, prefix));
    switch (shape.kind) {
      case "float":
        return this.#layout(type, "AS_FLOAT");
      case "text":
      case "bytes":
        return this.#layout(type, "AS_VIEW");
      case "list":
        return this.#layout(type, "AS_LIST", `sizeof(${types.itemText(shape)})`, () => [
          `{0, ${this.#shape(shape.of)}, false}`,
        ]);
      case "map": {
        const entry = types.itemText(shape);
        return this.#layout(type, "AS_MAP", `sizeof(${entry})`, () => [this.#member(entry, types.value(shape))]);
      }
      case "option":
        return this.#layout(type, "AS_OPTION", "sizeof(bool)", members(""));
      case "record":
        return this.#layout(type, "AS_RECORD", "0", members(""));
      case "union":
      case "chosen":
        return this.#layout(type, "AS_UNION", `sizeof(((${type} *)0)->type)`, members("as."));
      case "unknownCase":
        return this.#struct(type, { tag: { kind: "integer", bits: 64, isSigned: true }, bytes: { kind: "bytes" } });
      case "custom": {
        const own = ownType(shape.name);
        if (!("fields" in own)) return this.#shape(own);
        return this.#layout(type, "AS_LIST", `sizeof(${own.item})`, () => [
          `{0, ${this.#struct(own.item, own.fields)}, false}`,
        ]);
      }
      default:
        return this.#layout(type, types.isScalar(shape) ? "AS_NUMBER" : "AS_ARRAY");
    }
  }

  #struct(type: string, fields: Readonly<Record<string, Shape>>): number {
    const members = () =>
      Object.entries(fields).map(([name, shape]) => this.#member(type, { name, shape, isBoxed: false }));
    return this.#layout(type, "AS_RECORD", "0", members);
  }

  #member(owner: string, { name, shape, isBoxed }: Member, prefix = ""): string {
    return `{offsetof(${owner}, ${prefix}${name}), ${this.#shape(shape)}, ${isBoxed}}`;
  }
}

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { typesOf } from "../../emit/c/emit-c.ts";
import { fileName } from "../../emit/c/names.ts";
import { hexOf } from "../../interpret/value.ts";
import { copySources } from "../copy-sources.ts";
import { anyRefusal, type Case, type DrivenCodec, type Driver, expectedPath } from "../driver.ts";
import { type CValue, CValues } from "./c-value.ts";
import { ownTypes } from "./own-types.ts";
import { type CSpelling, Tables } from "./tables.ts";

/** C has no reflection, so each codec gets a program with tables of its types. It prints values, which are compared here. */
export const cDriver: Driver = {
  name: "C",
  version: [...compiler(), "--version"],

  write: (folder, codecs) =>
    codecs.map((codec) => {
      const { main, source } = writeMain(folder, codec, "check.c");
      return [...compiler(), "-std=c23", main, source, "-lm", "-o", `${codec.name}-check`];
    }),

  command: (folder, { name }) => [join(folder, `${name}-check`)],

  request(codec, one) {
    const { frame, message, version = 0 } = one;
    const family = codec.model.all.families.indexOf(one.family).toString(16);
    const value = message && valuesOf(codec, one).message(message);
    if (frame !== undefined && !one.encodeOnly) return `F ${family} "${hexOf(frame)}"`;
    return `M ${family} ${version.toString(16)} ${JSON.stringify(value)}`;
  },

  problem: (codec, one, answer) => problemOf(codec, one, JSON.parse(answer)),
};

/** Writes the source that joins a codec, its tables and a program such as `check.c`. The paths start at `folder`. */
export function writeMain(
  folder: string,
  codec: DrivenCodec,
  program: string,
): { readonly main: string; readonly source: string } {
  const { protocol, line } = codec.model;
  const stem = `${codec.path}/${fileName(protocol)}`;
  const [header = "", source = ""] = ["h", "c"].map((end) => readFileSync(join(folder, `${stem}.${end}`), "utf8"));
  const lines = [
    "#define _POSIX_C_SOURCE 200809L",
    `#include "${stem}.h"`,
    `#define WIRE(name) ${protocol}_wire_##name`,
    `#define CODE(name) ${protocol.toUpperCase()}_WIRE_##name`,
    `#define HAS_TRIMMING ${source.includes("wire_trim(")}`,
    `#define SIZE_OF_ROOM ${/_WIRE_SIZE_OF_ROOM (\d+)/.exec(source)?.[1] ?? "SIZE_MAX"}`,
    `#define HAS_CHECKS_OF_BYTES ${/if \(!w->is_full &&|wire_has\(wire_written/.test(source)}`,
    `#define HAS_STREAMS ${Number(header.includes("_wire_feed("))}`,
    `#define HAS_LINE ${Number(line !== undefined)}`,
    '#include "program.h"',
    new Tables(codec.model, spellingOf(codec), header).toString(),
    `#include "${program}"\n`,
  ];
  copySources("c", ["calls.h", "check.c", "program.h"], folder);
  writeFileSync(join(folder, `${codec.name}-main.c`), lines.join("\n"));
  return { main: `${codec.name}-main.c`, source: `${stem}.c` };
}

/** As for Make, `CC` names the compiler, and can have flags. */
function compiler(): readonly string[] {
  return (process.env["CC"]?.trim() || "cc").split(/\s+/);
}

/** What check.c says about a frame or message. The path is hexadecimal. */
interface Answer {
  readonly version?: number;
  readonly frameMax?: number;
  readonly message?: CValue;
  readonly hex?: string;
  readonly code?: string;
  readonly path?: string;
  readonly offset?: number;
}

function problemOf(codec: DrivenCodec, one: Case, found: Answer): string | undefined {
  const { frame, message, refusal, version = 0 } = one;
  const errorText = ({ code, offset }: Answer, path: Buffer) => `${code} at ${path.subarray(0, 127)}, byte ${offset}`;
  const refused = errorText(found, Buffer.from(found.path ?? "", "hex"));
  if (refusal !== undefined) {
    const isAny = refusal === anyRefusal;
    const expected = isAny ? "an error" : errorText(refusal, Buffer.from(expectedPath(codec, one) ?? ""));
    if (found.code === undefined || found.message !== undefined) return `is accepted, expected ${expected}`;
    return isAny || refused === expected ? undefined : `is refused with ${refused}, expected ${expected}`;
  }
  if (frame === undefined) throw new Error("a case has a frame or a refusal");
  if (!one.encodeOnly) {
    if (found.message === undefined) return `is refused with ${refused}`;
    if (found.version !== version) return `is read as version ${found.version}`;
    const values = valuesOf(codec, one);
    const expected = message && values.message(message);
    if (expected !== undefined && !isDeepStrictEqual(values.unordered(found.message), values.unordered(expected)))
      return `is read as ${JSON.stringify(found.message)}, expected ${JSON.stringify(expected)}`;
    // Decoders do not enforce `maxSize`.
    if (frame.length > (found.frameMax ?? 0) && codec.model.maxSize === undefined)
      return `is larger than ${found.frameMax} bytes`;
  }
  if (one.decodeOnly || found.hex === hexOf(frame)) return undefined;
  return found.hex === undefined
    ? `is not written: ${refused}`
    : `is written as ${found.hex}, expected ${hexOf(frame)}`;
}

function valuesOf(codec: DrivenCodec, { family, version = 1 }: Case): CValues {
  return new CValues(spellingOf(codec), codec.model, family, version);
}

function spellingOf({ model, functionsInC }: DrivenCodec): CSpelling {
  const spelling = spellings.get(model) ?? {
    types: typesOf(model, functionsInC),
    ownType: ownTypes(functionsInC ?? "", model.protocol),
  };
  spellings.set(model, spelling);
  return spelling;
}

/** A cache, because every case of a schema needs its spelling. */
const spellings = new WeakMap<DrivenCodec["model"], CSpelling>();

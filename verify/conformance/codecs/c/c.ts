import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { lowerSchema } from "../../../../codegen/model/lower.ts";
import type { Family } from "../../../../codegen/model/model.ts";
import type { CodecLanguage } from "../language.ts";
import type { CheckedSchema } from "../schemas.ts";
import { type CValue, CValues } from "./c-value.ts";
import { type Answer, type Machine, Program, sanitized, typesIn } from "./program.ts";

/** The codecs in C, as a machine runs them. */
function cOn(name: string, machine: Machine): CodecLanguage {
  return {
    name,
    version:
      machine.emulator === undefined ? [machine.compiler[0] ?? "", "--version"] : [machine.emulator, "--version"],
    supported: withoutPatterns,

    async build(folder, schemas) {
      const programs = new Map(schemas.map((schema) => [schema.file, new Program(folder, schema)]));
      const complaints: string[] = [];
      for (const program of programs.values())
        await program.build("check", machine).catch((error) => complaints.push(`${program.folder}: ${error}`));
      const check = (schema: CheckedSchema, cases: string) =>
        problemsOf(schema, programs.get(schema.file) as Program, machine, cases).then(
          (output) => ({ output, errors: "", status: 0 }),
          (error) => ({ output: "", errors: String(error), status: 1 }),
        );
      return { complaints, check };
    },

    messageOf: (schema, { family, message, version = 0 }) => ({
      family: schema.model.all.families.indexOf(family),
      version,
      message: message && new CValues(typesIn(schema), schema.model, family, version || 1).message(message),
    }),
  };
}

export const c: CodecLanguage = cOn("C", sanitized);

/** Both machines have 32 bits and a `char` without a sign. The ARM has no division, like a Cortex-M0, and the PowerPC is big-endian. */
export const emulatedC: readonly CodecLanguage[] = [
  cOn("C on ARM", { compiler: ["arm-linux-gnueabihf-gcc", "-std=c11", "-static", "-Os"], emulator: "qemu-arm" }),
  cOn("C on PowerPC", { compiler: ["powerpc-linux-gnu-gcc", "-std=c11", "-static", "-O2"], emulator: "qemu-ppc" }),
];

/** Removes the patterns from a schema, because the generator for C refuses them. */
export function withoutPatterns(schema: CheckedSchema): CheckedSchema {
  let isChanged = false;
  const strip = (node: unknown): unknown => {
    if (Array.isArray(node)) return node.map(strip);
    if (typeof node !== "object" || node === null || node instanceof Uint8Array) return node;
    const kept = Object.entries(node).filter(
      ([key, value]) => !(key === "pattern" && typeof value === "string" && "doc" in node),
    );
    isChanged ||= kept.length < Object.keys(node).length;
    return Object.fromEntries(kept.map(([key, value]) => [key, strip(value)]));
  };
  const document = strip(schema.document) as CheckedSchema["document"];
  return isChanged ? { ...schema, document, model: lowerSchema(document) } : schema;
}

/** A line of the file of cases. */
interface Line extends Pick<Answer, "hex" | "code" | "path" | "offset"> {
  readonly family: number;
  readonly version: number;
  readonly message?: CValue;
  readonly decodeOnly?: boolean;
  readonly isRounded?: boolean;
}

/** Gives the number of each case that fails, and the reason. */
async function problemsOf(schema: CheckedSchema, program: Program, machine: Machine, file: string): Promise<string> {
  const cases = readFileSync(file, "utf8")
    .split("\n")
    .slice(0, -1)
    .map((line): Line => JSON.parse(line));
  const tasks = cases.map(({ family, version, hex, message, isRounded }) =>
    hex === undefined || isRounded
      ? `M ${family.toString(16)} ${version.toString(16)} ${JSON.stringify(message)}`
      : `F ${family.toString(16)} "${hex}"`,
  );
  const answers = await program.answers(tasks, machine);
  return cases
    .map((one, index) => {
      const problem = problemOf(schema, one, answers[index] ?? {});
      return problem === undefined ? "" : `${index} ${problem}, for ${tasks[index]}\n`;
    })
    .join("");
}

function problemOf(schema: CheckedSchema, one: Line, found: Answer): string | undefined {
  const refusal = ({ code, offset }: Answer, path: Buffer) => `${code} at ${path.subarray(0, 127)}, byte ${offset}`;
  const refused = refusal(found, Buffer.from(found.path ?? "", "hex"));
  if (one.code !== undefined) {
    const expected = refusal(one, Buffer.from(one.path ?? ""));
    if (found.code === undefined || found.message !== undefined) return `is accepted, expected ${expected}`;
    return refused === expected ? undefined : `is refused with ${refused}, expected ${expected}`;
  }
  if (!one.isRounded) {
    if (found.message === undefined) return `is refused with ${refused}`;
    if (found.version !== one.version) return `is read as version ${found.version}`;
    const values = new CValues(typesIn(schema), schema.model, schema.model.all.families[one.family] as Family, 1);
    if (one.message !== undefined && !isDeepStrictEqual(values.unordered(found.message), values.unordered(one.message)))
      return `is read as ${JSON.stringify(found.message)}, expected ${JSON.stringify(one.message)}`;
    const size = (one.hex ?? "").length / 2;
    // Only readers of streams enforce `maxSize`.
    if (size > (found.frameMax ?? 0) && schema.model.maxSize === undefined)
      return `is larger than ${found.frameMax} bytes`;
  }
  if (one.decodeOnly || found.hex === one.hex) return undefined;
  return found.hex === undefined ? `is not written: ${refused}` : `is written as ${found.hex}`;
}

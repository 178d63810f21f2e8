import { cDriver } from "../../../../codegen/drivers/c/c-driver.ts";
import type { DrivenCodec } from "../../../../codegen/drivers/driver.ts";
import { lowerSchema } from "../../../../codegen/model/lower.ts";
import type { CodecLanguage } from "../language.ts";
import type { CheckedSchema } from "../schemas.ts";
import { type Machine, Program, sanitized } from "./program.ts";

/** The codecs in C, as a machine runs them. */
function cOn(name: string, machine: Machine): CodecLanguage {
  return {
    name,
    version:
      machine.emulator === undefined ? [machine.compiler[0] ?? "", "--version"] : [machine.emulator, "--version"],
    driver: cDriver,
    supported: withoutPatterns,

    async build(folder, schemas) {
      const programs = schemas.map((schema) => new Program(folder, schema));
      const complaints: string[] = [];
      for (const program of programs)
        await program.build("check", machine).catch((error) => complaints.push(`${program.folder}: ${error}`));
      const command = (codec: DrivenCodec) => programs.find((one) => one.codec === codec)?.command(machine) ?? [];
      return { complaints, codecs: programs.map(({ codec }) => codec), command };
    },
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

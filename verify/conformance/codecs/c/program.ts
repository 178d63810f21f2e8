import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { packageOptions } from "../../../../cli/generate/package-options.ts";
import { writeMain } from "../../../../codegen/drivers/c/c-driver.ts";
import type { DrivenCodec } from "../../../../codegen/drivers/driver.ts";
import { emitC } from "../../../../codegen/emit/c/emit-c.ts";
import { fileName } from "../../../../codegen/emit/c/names.ts";
import { runStep } from "../../run-command.ts";
import { cachedBuild } from "../cached-build.ts";
import { DriverProcess } from "../driver-process.ts";
import { packageFolder } from "../language.ts";
import { type CheckedSchema, root } from "../schemas.ts";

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

/** The generated code of a schema in a folder of its own. */
export class Program {
  readonly folder: string;
  /** The paths of the generated files, from that folder. */
  readonly header: string;
  readonly source: string;
  readonly codec: DrivenCodec;

  constructor(parent: string, schema: CheckedSchema) {
    const { model, file, document } = schema;
    const options = packageOptions(document, { schema: resolve(root, file), out: root, emit: ["c"] }, () => {});
    this.folder = join(parent, packageFolder(schema));
    this.header = `generated/${fileName(model.protocol)}.h`;
    this.source = this.header.replace(/h$/, "c");
    this.codec = { model, name: "codec", path: "generated", functionsInC: options.c?.functions };
    mkdirSync(join(this.folder, "generated"), { recursive: true });
    for (const { name, text } of emitC(model, { sourceName: file, ...options }))
      writeFileSync(join(this.folder, "generated", name), text);
  }

  /** Builds the driver or the fuzzer together with the codec. A warning about the codec is an error. */
  async build(name: "check" | "fuzz", { compiler }: Machine): Promise<void> {
    const { main } = writeMain(this.folder, this.codec, `${name}.c`);
    const flags = ["-O0", "-iquote", ".", "-iquote", import.meta.dirname, '-DSTREAM_TASKS="stream-tasks.h"'];
    const inputs = { folder: this.folder, sources: [import.meta.dirname], tools: [[...compiler, "--version"]] };
    await cachedBuild({ ...inputs, program: name }, async () => {
      await runStep(this.folder, [...compiler, "-pedantic", ...warnings, "-c", this.source, "-o", "codec.o"]);
      await runStep(this.folder, [...compiler, ...flags, main, "codec.o", "-o", name]);
      return [];
    });
  }

  /** Starts the driver. The codecs allocate nothing, and the search for leaks does not work in every container. */
  command({ emulator }: Machine): readonly string[] {
    const program = [...(emulator === undefined ? [] : [emulator]), join(this.folder, "check")];
    return ["env", "ASAN_OPTIONS=detect_leaks=0", ...program];
  }

  /** Runs tasks of check.c and stream-tasks.h. Throws if the driver fails. */
  async answers<Answer>(tasks: readonly string[], machine: Machine): Promise<readonly Answer[]> {
    const driver = new DriverProcess();
    const lines = await driver.answers(this.command(machine), tasks);
    driver.stop();
    return lines.map((line) => JSON.parse(line));
  }
}

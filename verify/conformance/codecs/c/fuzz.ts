/** `npm run verify -- fuzz-c` runs libFuzzer on codecs in C. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { seededRandom } from "../../../../test/support/seeded-random.ts";
import { readOptions, wholeNumber } from "../../../shared/options.ts";
import { run } from "../../run-command.ts";
import { casesOf } from "../cases.ts";
import { type CheckedSchema, checkedSchema, checkedSchemas, root } from "../schemas.ts";
import { withoutPatterns } from "./c.ts";
import { Program } from "./program.ts";

const help = `npm run verify -- fuzz-c [--seed N] [--inputs N] [--schema FILE]…

Runs libFuzzer with ASan and UBSan on the decoders, encoders and readers of streams in C. It starts from the conformance cases.

--seed     chooses the inputs, and four of the schemas of the conformance run (1)
--inputs   for each schema, unless they take more than a minute (100000)
--schema   takes this schema instead

Exit codes: 0 nothing was found; 1 an input has found a fault; 2 a wrong option.`;

const options = await readOptions(help, () => {
  const text = { type: "string" } as const;
  const { values } = parseArgs({
    options: { seed: text, inputs: text, schema: { ...text, multiple: true }, help: { type: "boolean", short: "h" } },
  });
  if (values.help) return undefined;
  // For libFuzzer the seed 0 means a random one.
  const seed = wholeNumber("--seed", values.seed, 1, 1);
  const schemas = values.schema?.map((file) => checkedSchema(file, 10)) ?? someSchemas(seed);
  return { seed, schemas, inputs: wholeNumber("--inputs", values.inputs, 100_000) };
});

if (options !== undefined) {
  const folder = mkdtempSync(join(tmpdir(), "hawser-fuzz-c-"));
  const modules = mkdtempSync(join(root, "verify/conformance/codecs/tmp-"));
  try {
    for (const schema of options.schemas) await fuzz(withoutPatterns(schema), folder, modules, options);
  } finally {
    for (const one of [folder, modules]) rmSync(one, { recursive: true });
  }
}

function someSchemas(seed: number): readonly CheckedSchema[] {
  const [all, random] = [[...checkedSchemas(10)], seededRandom(seed)];
  return Array.from({ length: 4 }).flatMap(() => all.splice(Math.floor(random() * all.length), 1));
}

async function fuzz(
  schema: CheckedSchema,
  folder: string,
  modules: string,
  { seed, inputs }: { readonly seed: number; readonly inputs: number },
): Promise<void> {
  const program = new Program(folder, schema);
  await program.build("fuzz", {
    compiler: ["clang", "-std=c2x", "-O1", "-fsanitize=fuzzer,address,undefined", "-fno-sanitize-recover=all"],
  });
  mkdirSync(join(program.folder, "corpus"));
  const { cases } = await casesOf(schema, modules, seededRandom(seed));
  for (const [index, { family, frame }] of cases.entries()) {
    const head = Uint8Array.of(schema.model.all.families.indexOf(family), index);
    if (frame !== undefined) writeFileSync(join(program.folder, "corpus", `${index}`), Buffer.concat([head, frame]));
  }
  const command = [
    join(program.folder, "fuzz"),
    `-seed=${seed}`,
    `-runs=${inputs}`,
    "-max_len=400",
    "-timeout=60",
    "-max_total_time=60",
    "corpus",
  ];
  const { errors, status } = await run(program.folder, command, { ASAN_OPTIONS: "detect_leaks=0" });
  // The report of a fault ends with its input, in Base64.
  const report = status === 0 ? /^#\d+\sDONE.*?(?= corp)/m.exec(errors)?.[0] : errors.replaceAll(/^#\d+\t.*\n/gm, "");
  console.log(`${schema.file}: ${report}`);
  if (status !== 0) process.exitCode = 1;
}

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { shortenedInside } from "../../../cli/conform/differences.ts";
import { type DrivenCodec, inexpressible, requestOf } from "../../../codegen/drivers/driver.ts";
import { problemInTypeScript } from "../../../codegen/drivers/typescript.ts";
import type { Family } from "../../../codegen/model/model.ts";
import { isVersioned, messagesIn } from "../../../codegen/plan/frame-parts.ts";
import type { BuiltCodec } from "../../../test/support/build-codec.ts";
import { seededRandom } from "../../../test/support/seeded-random.ts";
import type { Outcome } from "../run-language.ts";
import { c } from "./c/c.ts";
import { type Case, type Column, casesOf } from "./cases.ts";
import { DriverProcess } from "./driver-process.ts";
import { go } from "./go/go.ts";
import { java } from "./java/java.ts";
import type { BuiltPackages, CodecLanguage } from "./language.ts";
import { python } from "./python/python.ts";
import { rust } from "./rust/rust.ts";
import type { CheckedSchema } from "./schemas.ts";

/** Runs the same cases on the generated codecs of all languages. `isChosen` selects the languages. */
export async function runCodecs(
  isChosen: (name: string) => boolean,
  schemas: readonly CheckedSchema[],
  seed: number,
  languages: readonly CodecLanguage[] = [python, go, rust, java, c],
): Promise<readonly Outcome[]> {
  if (!["TypeScript", ...languages.map(({ name }) => name)].some(isChosen)) return [];
  const folder = mkdtempSync(join(tmpdir(), "hawser-codecs-"));
  const modules = mkdtempSync(join(import.meta.dirname, "tmp-"));
  const started: DriverProcess[] = [];
  try {
    const typescript = isChosen("TypeScript") ? new Tally("TypeScript", `Node.js ${process.version}`) : undefined;
    const found = languages
      .filter(({ name }) => isChosen(name))
      .map((language) => ({ language, tally: tallyOf(language) }));
    const others = found.filter(({ tally }) => !tally.isSkipped);
    const builds = others.map(async ({ language, tally }) => {
      mkdirSync(join(folder, language.name));
      const supported = schemas.map((one) => language.supported?.(one) ?? one);
      const built = await language.build(join(folder, language.name), supported);
      const process = new DriverProcess();
      started.push(process);
      tally.failures.push(...built.complaints);
      return { language, tally, supported, built, folder: join(folder, language.name), process };
    });
    // The folder is removed only when no build writes to it any more.
    await Promise.allSettled(builds);
    const ready = await Promise.all(builds);
    const tallies = [...(typescript === undefined ? [] : [typescript]), ...found.map(({ tally }) => tally)];
    const random = seededRandom(seed);
    for (const [index, schema] of schemas.entries()) {
      const { cases, codecs, skipped, failures } = await casesOf(schema, modules, random);
      if (typescript !== undefined) checkTypeScript(typescript, schema, codecs, cases);
      typescript?.failures.push(...failures);
      await Promise.all(
        ready.map(async (one) => {
          const own = one.supported[index] ?? schema;
          const ownCases = own === schema ? cases : (await casesOf(own, modules, seededRandom(seed))).cases;
          await checkWith(one, own, index, ownCases);
        }),
      );
      for (const tally of tallies.filter(({ isSkipped }) => !isSkipped)) {
        tally.skippedCases += skipped;
        tally.requireEveryMessage(schema);
      }
    }
    return tallies.map((tally) => tally.outcome(seed));
  } finally {
    for (const process of started) process.stop();
    for (const one of [folder, modules]) rmSync(one, { recursive: true });
  }
}

/** Counts what a language does right. */
class Tally {
  readonly failures: string[] = [];
  readonly isSkipped: boolean;
  /** Cases that were drawn and not run: random messages that break the schema, and invalid ones that the language's types rule out. */
  skippedCases = 0;
  readonly #tried = new Set<string>();
  readonly #name: string;
  readonly #toolchain: string;
  readonly #counts: Record<Column, { passed: number; all: number }> = {
    vectors: { passed: 0, all: 0 },
    rejected: { passed: 0, all: 0 },
    written: { passed: 0, all: 0 },
    unwritable: { passed: 0, all: 0 },
    random: { passed: 0, all: 0 },
  };

  constructor(name: string, toolchain: string, isSkipped: boolean = false) {
    this.#name = name;
    this.#toolchain = toolchain;
    this.isSkipped = isSkipped;
  }

  add({ file }: CheckedSchema, one: Case, problem: string | undefined): void {
    const { columns, family, id, version, message, refusal, decodeOnly } = one;
    if (message !== undefined && refusal === undefined && decodeOnly !== true)
      this.#tried.add(nameOf(file, family, String(message["type"]), version));
    for (const column of columns) {
      this.#counts[column].all++;
      if (problem === undefined) this.#counts[column].passed++;
    }
    if (problem !== undefined) this.failures.push(`${file} ${family.name} ${id}: ${shortenedInside(problem)}`);
  }

  /** Skips a case that the language's types cannot express. That is a failure unless the message is invalid. */
  skip(schema: CheckedSchema, one: Case): void {
    if (one.columns.includes("unwritable")) this.skippedCases++;
    else this.add(schema, one, "the types of the language cannot hold it");
  }

  /** Fails for each message of a schema that was never written and read. */
  requireEveryMessage({ file, model }: CheckedSchema): void {
    for (const version of model.versions)
      for (const family of version.families)
        for (const { type } of messagesIn(version, family)) {
          const name = nameOf(file, family, type.name, isVersioned(model) ? version.number : undefined);
          if (!this.#tried.has(name)) this.failures.push(`${name} was never tried`);
        }
  }

  outcome(seed: number): Outcome {
    const { vectors, rejected, written, unwritable, random } = this.#counts;
    return {
      name: this.#name,
      toolchain: this.#toolchain,
      runtime: `generated codec, HAWSER_SEED=${seed}`,
      isSkipped: this.isSkipped,
      ...{ passed: vectors.passed, vectors: vectors.all, rejected: rejected.passed, refusals: rejected.all },
      written: { passed: written.passed, frames: written.all },
      ...{ unwritable, random, skippedCases: this.skippedCases },
      failures: this.failures,
    };
  }
}

function nameOf(file: string, family: Family, message: string, version: number | undefined): string {
  return `${file} ${family.name}.${message}${version === undefined ? "" : ` in version ${version}`}`;
}

function tallyOf({ name, version: [command = "", ...args] }: CodecLanguage): Tally {
  const { status, stdout } = spawnSync(command, args, { encoding: "utf8" });
  return status === 0 ? new Tally(name, stdout.split("\n")[0] ?? "") : new Tally(name, `no ${command}`, true);
}

/** A language with its built packages. */
interface Ready {
  readonly language: CodecLanguage;
  readonly tally: Tally;
  readonly built: BuiltPackages;
  readonly folder: string;
  readonly process: DriverProcess;
}

/** `index` is that of the schema among those that were built. */
async function checkWith(
  { language: { driver }, tally, built, folder, process }: Ready,
  schema: CheckedSchema,
  index: number,
  cases: readonly Case[],
): Promise<void> {
  const codec = built.codecs[index] as DrivenCodec;
  const asked = cases.flatMap((one) => {
    const request = requestOf(driver, codec, one);
    if (request === undefined) tally.skip(schema, one);
    return request === undefined ? [] : [{ one, request }];
  });
  const command = built.command?.(codec) ?? driver.command(folder, codec);
  const requests = asked.map(({ request }) => request);
  const answers = await process.answers(command, requests).catch((error) => {
    tally.failures.push(`${schema.file}: ${error}`);
    return [];
  });
  for (const [at, answer] of answers.entries()) {
    const one = asked[at]?.one as Case;
    const problem = driver.problem(codec, one, answer);
    if (problem === inexpressible) tally.skip(schema, one);
    else tally.add(schema, one, problem);
  }
}

function checkTypeScript(
  tally: Tally,
  schema: CheckedSchema,
  codecs: ReadonlyMap<string, BuiltCodec>,
  cases: readonly Case[],
): void {
  for (const one of cases) {
    const codec = codecs.get(one.family.name);
    if (codec !== undefined) tally.add(schema, one, problemInTypeScript(schema.model, codec, one));
  }
}

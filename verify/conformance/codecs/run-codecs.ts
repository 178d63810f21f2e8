import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { fieldsOf } from "../../../codegen/model/measure.ts";
import type { Family } from "../../../codegen/model/model.ts";
import { isVersioned, messagesIn } from "../../../codegen/plan/frame-parts.ts";
import { WireError } from "../../../runtime/wire/index.ts";
import type { BuiltCodec } from "../../../test/support/build-codec.ts";
import { seededRandom } from "../../../test/support/seeded-random.ts";
import type { Outcome } from "../run-language.ts";
import { withDefaults } from "../vector-files.ts";
import { c } from "./c/c.ts";
import { type Case, type Column, casesOf, outcome, plain } from "./cases.ts";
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
  const started: BuiltPackages[] = [];
  try {
    const typescript = isChosen("TypeScript") ? new Tally("TypeScript", `Node.js ${process.version}`) : undefined;
    const found = languages
      .filter(({ name }) => isChosen(name))
      .map((language) => ({ language, tally: tallyOf(language) }));
    const others = found.filter(({ tally }) => !tally.isSkipped);
    const builds = others.map(async ({ language, tally }) => {
      mkdirSync(join(folder, language.name));
      const built = await language.build(
        join(folder, language.name),
        schemas.map((one) => language.supported?.(one) ?? one),
      );
      started.push(built);
      tally.failures.push(...built.complaints);
      return { language, tally, built };
    });
    // The folder is removed only when no build writes to it any more.
    await Promise.allSettled(builds);
    const ready = await Promise.all(builds);
    const tallies = [...(typescript === undefined ? [] : [typescript]), ...found.map(({ tally }) => tally)];
    const random = seededRandom(seed);
    for (const schema of schemas) {
      const { cases, codecs, skipped, failures } = await casesOf(schema, modules, random);
      if (typescript !== undefined) checkTypeScript(typescript, schema, codecs, cases);
      typescript?.failures.push(...failures);
      await Promise.all(
        ready.map(async (one) => {
          const own = one.language.supported?.(schema) ?? schema;
          const ownCases = own === schema ? cases : (await casesOf(own, modules, seededRandom(seed))).cases;
          await checkWith(one, join(folder, one.language.name, "cases.json"), own, ownCases);
        }),
      );
      for (const tally of tallies.filter(({ isSkipped }) => !isSkipped)) {
        tally.skippedCases += skipped;
        tally.requireEveryMessage(schema);
      }
    }
    return tallies.map((tally) => tally.outcome(seed));
  } finally {
    for (const built of started) built.stop?.();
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
    if (problem !== undefined) this.failures.push(`${file} ${family.name} ${id}: ${shortened(problem)}`);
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

async function checkWith(
  {
    language,
    tally,
    built,
  }: { readonly language: CodecLanguage; readonly tally: Tally; readonly built: BuiltPackages },
  file: string,
  schema: CheckedSchema,
  cases: readonly Case[],
): Promise<void> {
  const lines: string[] = [];
  const written: Case[] = [];
  for (const one of cases) {
    const message = expressed(language, schema, one);
    if (message === undefined) {
      tally.skip(schema, one);
      continue;
    }
    written.push(one);
    const { frame, refusal, decodeOnly, isRounded } = one;
    const hex = frame === undefined ? undefined : Buffer.from(frame).toString("hex");
    // Only TypeScript represents an unnamed number as an object, so only its errors have `.unknown` in their path.
    const isUnnamed = frame === undefined && hasUnnamedNumber(one.message) && !hasLookalikeStruct(schema);
    const path = isUnnamed ? refusal?.path.replace(/\.unknown$/, "") : refusal?.path;
    lines.push(
      JSON.stringify({ hex, decodeOnly, isRounded, code: refusal?.code, path, offset: refusal?.offset, ...message }),
    );
  }
  writeFileSync(file, lines.map((line) => `${line}\n`).join(""));
  const { output, errors, status } = await built.check(schema, file);
  if (status !== 0) {
    tally.failures.push(`${schema.file}: ${errors.slice(-2_000)}`);
    return;
  }
  const problems = new Map(
    output
      .split("\n")
      .slice(0, -1)
      .map((line) => [Number.parseInt(line, 10), line.slice(line.indexOf(" ") + 1)] as const),
  );
  for (const [index, one] of written.entries()) {
    const problem = problems.get(index);
    if (problem === "-") tally.skip(schema, one);
    else tally.add(schema, one, problem);
  }
}

/** A case for a language; `undefined` if the message is invalid and the language's types cannot express it. */
function expressed(language: CodecLanguage, schema: CheckedSchema, one: Case): object | undefined {
  try {
    return language.messageOf(schema, one);
  } catch (error) {
    if (one.columns.includes("unwritable")) return undefined;
    throw error;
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
    if (codec !== undefined) tally.add(schema, one, problemOf(schema, codec, one));
  }
}

function problemOf({ model }: CheckedSchema, codec: BuiltCodec, one: Case): string | undefined {
  const { family, frame, message, refusal, decodeOnly, isRounded, version = model.versions[0]?.number ?? 1 } = one;
  const found = outcome(() => (frame === undefined ? codec.encode(message, version) : codec.decode(frame)));
  if (found instanceof WireError || refusal !== undefined) {
    const isSame =
      found instanceof WireError &&
      found.code === refusal?.code &&
      found.path === refusal.path &&
      found.offset === refusal.offset;
    return isSame ? undefined : `gives ${found}, expected ${refusal?.code} at ${refusal?.path}`;
  }
  const layout = model.versions.find(({ number }) => number === version);
  if (layout !== undefined && message !== undefined && !isRounded) {
    const expected = withDefaults(model, layout, family.name, message);
    if (!isDeepStrictEqual(plain(found), plain(expected))) return `is read as ${JSON.stringify(plain(found))}`;
  }
  if (decodeOnly === true || frame === undefined) return undefined;
  const written = outcome(() => codec.encode(isRounded ? message : found, version));
  if (written instanceof WireError) return `is not written: ${written.message}`;
  return Buffer.compare(written, frame) === 0 ? undefined : `is written as ${Buffer.from(written).toString("hex")}`;
}

/** Keeps the start and the end of a long text, because the reason often follows a long message. */
function shortened(problem: string): string {
  return problem.length <= 1_000 ? problem : `${problem.slice(0, 500)} … ${problem.slice(-500)}`;
}

/** Whether a struct has `unknown` as its only field, so that its values look like an enum without a name. */
function hasLookalikeStruct({ model }: CheckedSchema): boolean {
  return model.all.types.some(
    ({ step }) => step.kind === "sequence" && `${fieldsOf(step).map(({ name }) => name)}` === "unknown",
  );
}

/** Whether a value has an enum or union without a name, and not only a field that is called `unknown`. */
function hasUnnamedNumber(value: unknown): boolean {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return false;
  const isUnnamed = "unknown" in value && Object.keys(value).every((key) => key === "unknown" || key === "bytes");
  return isUnnamed || Object.values(value).some(hasUnnamedNumber);
}

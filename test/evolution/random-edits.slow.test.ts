import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { compareSchemas, versionNumbers } from "../../codegen/evolution/compare-schemas.ts";
import type { Finding } from "../../codegen/evolution/findings.ts";
import { type Lock, lockBaseline, lockText, parseLock, withVersion } from "../../codegen/evolution/lock.ts";
import { generate } from "../../codegen/generate.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { sequencesOf } from "../../codegen/model/measure.ts";
import type { VersionModel } from "../../codegen/model/model.ts";
import { DiagnosticSink } from "../../codegen/schema/diagnostics.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { readSchemaSource } from "../../codegen/schema/schema-source.ts";
import { sharedDirectory } from "../support/directories.ts";
import { tries } from "../support/effort.ts";
import { RandomEdits, type SchemaData } from "../support/random-edits.ts";
import { RandomMessages } from "../support/random-message.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";

/**
 * Tests the protection by locks with random edits of schemas. After every accepted edit, programs that were generated
 * before and after it must read each other's frames of the frozen versions. `HAWSER_SEED=…` repeats a run.
 */
const seed = anySeed();
const folder = sharedDirectory(join(import.meta.dirname, "tmp-"));

const EDITED = tries(100);
const MESSAGES = 40;

type Codec = Readonly<Record<string, (...args: unknown[]) => unknown>>;

describe.each(["one-frozen.yaml", "two-frozen.yaml"])("%s", (name) => {
  test(`an edit that is not refused breaks nothing (HAWSER_SEED=${seed})`, async () => {
    const text = readFileSync(join(import.meta.dirname, "schemas", name), "utf8");
    const before = documentOf(text);
    if (before === undefined) throw new Error(`${name} is no schema`);
    const lock = lockOf(before);
    const old = await codecOf(before);
    const random = seededRandom(seed);
    const edits = new RandomEdits(random);
    const counts = { invalid: 0, refused: 0, warned: 0, accepted: 0 };
    // The test only makes sense if some edits are refused and others are not. An unlucky seed needs more edits for that.
    const hasBoth = () => counts.refused > EDITED / 10 && counts.accepted > EDITED / 40;
    for (let count = 0; count < (hasBoth() ? EDITED : 5 * EDITED); count++) {
      const data: SchemaData = parse(text);
      const kinds = Array.from({ length: 1 + (count % 2) }, () => edits.edit(data));
      const edited = stringify(data, { aliasDuplicateObjects: false });
      const after = documentOf(edited);
      if (after === undefined) {
        counts.invalid += 1;
        continue;
      }
      const findings = judge(lock, after, edited);
      const verdicts = findings.map(({ verdict }) => verdict);
      if (verdicts.includes("refused")) {
        counts.refused += 1;
        continue;
      }
      const isWarned = verdicts.includes("warning");
      counts[isWarned ? "warned" : "accepted"] += 1;
      const pair = { before, after, old, new: await codecOf(after), findings, random };
      try {
        for (const version of spokenByBoth(before, after)) expectUnderstanding(pair, version, !isWarned);
      } catch (error) {
        throw new Error(`${kinds.join(" and ")} slipped through:\n${edited}`, { cause: error });
      }
    }
    expect(hasBoth(), JSON.stringify(counts)).toBe(true);
  });
});

interface Pair {
  readonly before: SchemaDocument;
  readonly after: SchemaDocument;
  readonly old: Codec;
  readonly new: Codec;
  readonly findings: readonly Finding[];
  readonly random: () => number;
}

function documentOf(text: string): SchemaDocument | undefined {
  const loaded = loadSchema(text, "edited.yaml");
  return loaded.ok ? loaded.document : undefined;
}

function lockOf(document: SchemaDocument): Lock {
  let lock: Lock | undefined;
  for (const number of frozenIn(document)) lock = withVersion(lock, document, number, []);
  if (lock === undefined) throw new Error("nothing is frozen");
  return parseLock(lockText(lock), document.protocol);
}

function frozenIn(document: SchemaDocument): readonly number[] {
  return versionNumbers(document).filter((number) => document.versions[number]?.status === "frozen");
}

function spokenByBoth(before: SchemaDocument, after: SchemaDocument): readonly number[] {
  return frozenIn(before).filter((number) => frozenIn(after).includes(number));
}

function judge(lock: Lock, document: SchemaDocument, text: string): readonly Finding[] {
  const source = readSchemaSource(text, new DiagnosticSink(text, "edited.yaml"));
  if (source === undefined) throw new Error("the schema is no YAML");
  return compareSchemas(lockBaseline(lock), { document, source });
}

async function codecOf(document: SchemaDocument): Promise<Codec> {
  const target = mkdtempSync(join(folder, "schema-"));
  const options = {
    emit: ["typescript"],
    wireImport: "../../../../runtime/wire/index.ts",
    importExtension: ".ts",
    sourceName: "edited.yaml",
  } as const;
  for (const { name, text } of generate(document, options)) writeFileSync(join(target, name), text);
  const codec: unknown = await import(join(target, "codec.ts"));
  return codec as Codec;
}

/** Sends frames from the older program to the newer one. If there are no warnings, also sends them the other way. */
function expectUnderstanding(pair: Pair, version: number, isBothWays: boolean): void {
  const before = versionOf(pair.before, version);
  const messages = new RandomMessages(pair.random, before);
  const isSameInTypeScript = pair.findings.every(({ rule }) => rule !== "C032");
  for (const family of before.families) {
    const [encode, decode] = [`encode${family.typeName}`, `decode${family.typeName}`];
    if (sequencesOf(family.frame).length === 0) continue;
    for (let count = 0; count < MESSAGES; count++) {
      const message = messages.message(family.name);
      const frame = call(pair.old, encode, message, version);
      const trailing = pair.before.frame.trailing === "ignore" ? [1, 2, 3] : [];
      const seen = decoded(call(pair.new, decode, Buffer.from([...(frame as Uint8Array), ...trailing])), version);
      if (isSameInTypeScript) expectPart(seen, message);
      const back = call(pair.new, encode, seen, version);
      expect(back).toEqual(frame);
      expect(decoded(call(pair.old, decode, back), version)).toEqual(message);
    }
  }
  if (!isBothWays) return;
  const after = versionOf(pair.after, version);
  const newMessages = new RandomMessages(pair.random, after);
  for (const family of after.families) {
    const [encode, decode] = [`encode${family.typeName}`, `decode${family.typeName}`];
    if (!(decode in pair.old)) continue;
    if (sequencesOf(family.frame).length === 0) continue;
    for (let count = 0; count < MESSAGES; count++) {
      const frame = call(pair.new, encode, newMessages.message(family.name), version);
      expect(call(pair.old, encode, decoded(call(pair.old, decode, frame), version), version)).toEqual(frame);
    }
  }
}

function versionOf(document: SchemaDocument, number: number): VersionModel {
  const version = lowerSchema(document).versions.find((candidate) => candidate.number === number);
  if (version === undefined) throw new Error(`there is no version ${number}`);
  return version;
}

function call(codec: Codec, name: string, ...args: unknown[]): unknown {
  const found = codec[name];
  if (found === undefined) throw new Error(`${name} is missing`);
  return found(...args);
}

function decoded(result: unknown, version: number): unknown {
  const { version: seen, message } = result as { readonly version: number; readonly message: unknown };
  expect(seen).toBe(version);
  return message;
}

/** Checks that the newer program sees everything that the older one sent. It can see more. */
function expectPart(seen: unknown, said: unknown): void {
  if (typeof said !== "object" || said === null || said instanceof Uint8Array) {
    expect(seen).toEqual(said);
    return;
  }
  for (const [key, value] of Object.entries(said)) {
    expectPart(Object.getOwnPropertyDescriptor(seen, key)?.value, value);
  }
}

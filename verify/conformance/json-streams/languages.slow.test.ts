import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { lowerSchema } from "../../../codegen/model/lower.ts";
import { stepSearch } from "../../../codegen/model/step-search.ts";
import { WireError } from "../../../runtime/wire/index.ts";
import { tries } from "../../../test/support/effort.ts";
import { dataSchema, lines } from "../../../test/support/line-schemas.ts";
import { anySeed } from "../../../test/support/seed.ts";
import { seededRandom } from "../../../test/support/seeded-random.ts";
import { checkedSchemas, root } from "../codecs/schemas.ts";
import { portableSchemas } from "../random-schemas/compiled.ts";
import { brokenJson, changedJson, damagedStream, faultyJson, olderJson, pick } from "./hostile-input.ts";
import { olderSchema, olderTexts } from "./older-texts.ts";
import { answersOf, type Task } from "./other-languages.ts";
import { readChunks } from "./properties.ts";
import { jsonAnswers, sampleSchema, streamAnswers } from "./sample.ts";
import { inStream, outcome, randomFrames, type Subject, subjectsOf } from "./subjects.ts";

/**
 * Python, Go and Rust must give the same JSON as TypeScript, character by character, and refuse the same inputs at the same places.
 * They and Java must also cut streams into the same frames.
 */
const folders = [
  mkdtempSync(join(root, "verify/conformance/codecs/tmp-")),
  mkdtempSync(join(tmpdir(), "hawser-json-")),
] as const;
afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

const seed = anySeed();
const tasks: Task[] = [];
/** Together these schemas have every construct. With more effort all others join them. */
const varied =
  /steps\/|every-|(defaults|nothing-in-one-version|growing|earlier-forms|text-tags|versions|bits|align|coap|dns|mqtt|postgresql)\.yaml/;

beforeAll(async () => {
  const random = seededRandom(seed);
  const samples = await subjectsOf(sampleSchema(), folders[0]);
  const named = (name: string) => samples.find(({ family }) => family.name === name) as Subject;
  for (const [text] of jsonAnswers) tasks.push({ subject: named("values"), kind: "json", bytes: Buffer.from(text) });
  for (const [family, hex] of streamAnswers)
    tasks.push({
      subject: named(family),
      kind: "stream",
      bytes: Buffer.from(hex.replaceAll(" ", ""), "hex"),
      chunkSize: 1,
    });
  for (const subject of await subjectsOf(olderSchema(), folders[0]))
    for (const [text] of olderTexts) tasks.push({ subject, kind: "json", bytes: Buffer.from(text) });
  // Quadratic work would take hours with these.
  for (const message of [
    { type: "Text", value: "a".repeat(2 ** 19) },
    { type: "Lines", value: new Array(2 ** 16).fill("abc") },
  ])
    tasks.push({
      subject: named("values"),
      kind: "stream",
      bytes: named("values").codec.encode(message, 1),
      chunkSize: 2,
    });
  const onLines = lines.map(([line], index) => {
    const document = dataSchema("serial", `tag: u8, maxSize: "12", line: { ${line} }`);
    return { file: `line-${index}.yaml`, document, model: lowerSchema(document), randomMessages: tries(40) };
  });
  for (const schema of [
    ...checkedSchemas(tries(24)).filter(({ file }) => tries(1) > 1 || varied.test(file)),
    ...portableSchemas(seed, tries(12)),
    ...onLines,
  ])
    for (const subject of await subjectsOf(schema, folders[0])) tasks.push(...tasksOf(subject, random));
  for (let count = tries(3000); count > 0; count--)
    tasks.push({ subject: named("values"), kind: "json", bytes: Buffer.from(faultyJson(random)) });
});

for (const [language, ...version] of [
  ["python", "python3", "--version"],
  ["go", "go", "version"],
  ["rust", "clippy-driver", "--version"],
  ["java", "javac", "--version"],
] as const) {
  const isThere = process.env["CI"] !== undefined || spawnSync(version[0], version.slice(1)).status === 0;
  test.runIf(isThere)(`${language} does what TypeScript does (HAWSER_SEED=${seed})`, async () => {
    const own = language === "java" ? tasks.filter(({ kind }) => kind === "stream") : tasks;
    const answers = await answersOf(language, join(folders[1], language), own);
    const wrong = own.flatMap((task, index) => {
      const [expected, found = []] = [answerOf(task), answers[index]];
      if (found.length === expected.length && found.every((line, at) => isSame(task.subject, line, expected[at] ?? "")))
        return [];
      if (found.length === 1 && isErrorOfOtherEntry(task, found[0] ?? "", expected[0] ?? "")) return [];
      const at = Math.max(
        0,
        found.findIndex((line, at) => line !== expected[at]),
      );
      const input = Buffer.from(task.bytes).toString(task.kind === "json" ? "utf8" : "hex");
      return [
        `${task.subject.schema.file} ${task.kind}: ${found[at]?.slice(0, 500)}, expected ${expected[at]?.slice(0, 500)}, of ${input.slice(0, 500)}`,
      ];
    });
    expect(wrong.slice(0, 30)).toEqual([]);
    expect(own.length).toBeGreaterThan(500);
    expect(tasks.length).toBeGreaterThan(5000);
  });
}

function tasksOf(subject: Subject, random: () => number): readonly Task[] {
  const frames = randomFrames(subject, random, subject.schema.randomMessages);
  const texts = frames.flatMap((frame) => {
    const text = subject.json.toJson(subject.codec.decode(frame));
    return [
      ...new Set([text, olderJson(text, subject.schema.model)]),
      changedJson(text, random),
      changedJson(text, random),
      changedJson(text, random),
      brokenJson(text, random),
    ];
  });
  const { model } = subject.schema;
  const inVersions = (model.versions.length === 1 ? [] : frames).flatMap((bytes): readonly Task[] => {
    const [version, other] = [pick(model.versions, random).number, pick(model.versions, random).number];
    const text = outcome(() => subject.json.toJson(subject.codec.decode(bytes), { version }));
    const given = text instanceof WireError ? [] : [text, changedJson(text, random)].map((one) => Buffer.from(one));
    return [
      { subject, kind: "frame", bytes, version },
      ...given.flatMap((one) =>
        [version, other].map((version): Task => ({ subject, kind: "json", bytes: one, version })),
      ),
    ];
  });
  const sent = frames.map((frame) => inStream(subject, frame));
  const damaged = sent.map((frame) => damagedStream(Uint8Array.from([...frame, ...frame]), random));
  const streams = subject.stream === undefined ? [] : [Buffer.concat(sent), ...damaged];
  return [
    ...inVersions,
    ...frames.map((bytes): Task => ({ subject, kind: "frame", bytes })),
    ...texts.map((text): Task => ({ subject, kind: "json", bytes: Buffer.from(text) })),
    ...streams.map((bytes): Task => ({ subject, kind: "stream", bytes, chunkSize: pick([0, 1, 1, 7], random) })),
  ];
}

function answerOf({ subject, kind, bytes, chunkSize, version }: Task): readonly string[] {
  const { json, codec, stream } = subject;
  if (kind === "stream" && stream !== undefined)
    return readChunks(subject, stream, [bytes], ({ code, path }) => `${code} ${path}`, chunkSize === 0 ? 1 : 3);
  const text = outcome(() =>
    json.toJson(kind === "json" ? json.fromJson(bytes, { version }) : codec.decode(bytes), { version }),
  );
  return [text instanceof WireError ? `${text.code} ${text.path}` : text];
}

/**
 * Compares two results loosely: each language has its own order of map entries, and its own checks of the values of
 * functions.
 */
function isSame({ schema: { model }, family }: Subject, found: string, expected: string): boolean {
  if (found === expected) return true;
  const areErrors = [found, expected].map((line) => line.startsWith("ERR_"));
  if (areErrors.includes(true)) return !areErrors.includes(false) && hasFunction(family.frame, model.all);
  // A function can take -0 for an integer, which only TypeScript keeps.
  if (hasFunction(family.frame, model.all) && found === expected.replaceAll("-0.0", "0")) return true;
  return hasMap(family.frame, model.all) && isDeepStrictEqual(JSON.parse(found), JSON.parse(expected));
}

/** Among several bad entries of a map, each language names its first. TypeScript must name the same one if it is alone. */
function isErrorOfOtherEntry({ subject, kind, bytes, version }: Task, found: string, expected: string): boolean {
  if (kind !== "frame" || !expected.startsWith("ERR_")) return false;
  const keepNamedEntry = (value: unknown): void => {
    if (typeof value !== "object" || value === null) return;
    const named = Object.keys(value).find((key) => found.includes(`[${JSON.stringify(key)}]`));
    for (const [key, inner] of Object.entries(value)) {
      if (key === (named ?? key)) keepNamedEntry(inner);
      else Reflect.deleteProperty(value, key);
    }
  };
  const message = subject.codec.decode(bytes);
  keepNamedEntry(message);
  const error = outcome(() => subject.json.toJson(message, { version }));
  return error instanceof WireError && found === `${error.code} ${error.path}`;
}

const hasMap = stepSearch((step) => step.kind === "list" && step.key !== undefined);
const hasFunction = stepSearch(({ kind }) => kind === "function");

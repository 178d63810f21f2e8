import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { emitKaitai, ksyId } from "../../codegen/emit/kaitai/emit-kaitai.ts";
import { fieldId } from "../../codegen/emit/kaitai/names.ts";
import { bytesOfText } from "../../codegen/interpret/forms.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { stepsWithin } from "../../codegen/model/bit-layout.ts";
import type { Model } from "../../codegen/model/model.ts";
import { rawOf } from "../../codegen/model/scaling.ts";
import { sharedDirectory } from "../../test/support/directories.ts";
import { tries } from "../../test/support/effort.ts";
import { otherSteps, type ProtocolFrame, protocolFrames, protocolNames } from "../../test/support/protocol-frames.ts";
import { RandomFrames } from "../../test/support/random-frame.ts";
import { seededRandom } from "../../test/support/seeded-random.ts";
import { differenceOf } from "./compare-readings.ts";
import { compileKsy, kaitaiObjects, kaitaiReader } from "./kaitai-javascript.ts";
import { upperCamel } from "./ksy-shape.ts";
import { languages, writeReaders } from "./languages.ts";
import { BuildError, run } from "./run-command.ts";

/** Tests readers from Kaitai Struct with existing protocols, and with frames from their specifications. */
const folder = sharedDirectory();

const all = [...protocolNames, otherSteps];

const protocols = await Promise.all(all.map(protocolFrames));
const readers = protocols.flatMap(({ model, frames }) => readersOf(model, frames));

/** Protocols with values that only a function of the schema's own module can read. */
const withOwnFunctions = ["coap", "dns", "ntp"];

describe.each(all)("%s", (name) => {
  test("JavaScript readers find every value", async () => {
    const { model, frames } = await protocolFrames(name);
    for (const { ksy, sent } of readersOf(model, frames)) {
      const read = await kaitaiObjects(ksy);
      for (const { name: frame, bytes, message } of sent) {
        const found = read(bytes);
        if (!withOwnFunctions.includes(name)) expect([frame, missing(found, message, model)]).toEqual([frame, []]);
      }
    }
  });
});

test.each(all)("readers of %s take all random frames that hawser's decoder takes", async (name) => {
  const { model, functions } = await protocolFrames(name);
  const maker = new RandomFrames(seededRandom(10), model, functions);
  for (const { ksy, family } of readersOf(model, [])) {
    const read = await kaitaiObjects(ksy);
    const frames = Array.from({ length: tries(100) }, () => maker.frame(family));
    const valid = frames.filter((frame) => readFrame(frame, model, family, functions).problem === undefined);
    expect(valid.length).toBeGreaterThan(0);
    for (const frame of valid) expect(() => read(frame), Buffer.from(frame).toString("hex")).not.toThrow();
  }
});

test.each(languages.map(({ target }) => target))("every .ksy compiles to %s", async (target) => {
  for (const { ksy } of readers) {
    // The compiler does not support validation for Nim.
    const parsed = parse(ksy, (key: unknown, value: unknown) =>
      target === "nim" && key === "valid" ? undefined : value,
    );
    expect(Object.values(await compileKsy(target, parsed)).join("")).not.toBe("");
  }
});

test("Python readers find the same", async ({ skip }) => {
  const python = languages.find((language) => language.name === "Python");
  if (python === undefined) throw new Error("there is no Python");
  const { buildWriters: _, ...reading } = python;
  await writeReaders(reading, folder, readers);
  let argv: readonly string[];
  try {
    argv = await reading.build(folder, readers);
  } catch (error) {
    if (!(error instanceof BuildError) || process.env["CI"] !== undefined) throw error;
    return skip(error.message);
  }
  const lines = readers.flatMap(({ id, sent }) =>
    sent.map(({ bytes }) => `${id} ${upperCamel(id)} ${Buffer.from(bytes).toString("hex")}\n`),
  );
  writeFileSync(join(folder, "frames.txt"), lines.join(""));
  const { output } = await run(folder, [...argv, "frames.txt"]);
  const answers = output.trimEnd().split("\n");
  for (const { id, ksy, sent } of readers) {
    const read = await kaitaiReader(ksy);
    for (const { name, bytes } of sent) {
      const answer = answers.shift() ?? "!no answer";
      const difference = answer.startsWith("!") ? answer : differenceOf(JSON.parse(answer), read(bytes));
      expect([id, name, difference]).toEqual([id, name, undefined]);
    }
  }
});

interface Reader {
  readonly id: string;
  readonly family: string;
  readonly ksy: string;
  readonly sent: readonly ProtocolFrame[];
}

function readersOf(model: Model, frames: readonly ProtocolFrame[]): readonly Reader[] {
  const files = new Map(emitKaitai(model, { sourceName: "schema" }).map(({ name, text }) => [name, text]));
  return model.versions.flatMap((version) =>
    version.families.map((family) => {
      const id = ksyId(model, version, family);
      // Kaitai's readers have no escapes for bytes that are not UTF-8.
      const sent = frames.filter(
        (frame) => frame.family === family.name && !/[\u{10fe80}-\u{10feff}]/u.test(JSON.stringify(frame.message)),
      );
      return { id, family: family.name, ksy: files.get(`kaitai/${id}.ksy`) ?? "", sent };
    }),
  );
}

type Members = Readonly<Record<string, unknown>>;

/** The paths of values in a message that a reader does not have. */
function missing(found: unknown, expected: unknown, model: Model, path = ""): readonly string[] {
  if (found instanceof Object && !(found instanceof Uint8Array) && !Array.isArray(found) && isScalar(expected))
    return missing((found as Members)["value"], expected, model, path);
  if (isScalar(expected)) return isSame(found, expected, model) ? [] : [`${path}: ${String(found)}`];
  if (Array.isArray(expected)) {
    const list = Array.isArray(found) ? found : ((found as Members | undefined)?.["value"] as readonly unknown[]);
    return expected.flatMap((element, index) => missing(list?.[index], element, model, `${path}[${index}]`));
  }
  if (Array.isArray(found)) {
    const entries = found.map(({ key, value }: Members) => [key, value] as const);
    return missing(Object.fromEntries(entries), expected, model, path);
  }
  // An unknown value of an enum.
  if (typeof found === "number") return missing(found, (expected as Members)["unknown"], model, path);
  const isUnknownCase = "unknown" in (expected as Members) && !("type" in (expected as Members));
  return Object.entries(expected as Members).flatMap(([name, value]) => {
    const member = memberOf(found, isUnknownCase && name === "bytes" ? "body" : name);
    return name === "type" ? [] : missing(member ?? tagOf(found, value), value, model, `${path}.${name}`);
  });
}

/** A field of a message. Fields behind a length or tag are in a `body`, and entries of some lists have a `value`. */
function memberOf(found: unknown, name: string): unknown {
  if (!(found instanceof Object)) return undefined;
  const id = name === "unknown" ? "tag" : upperCamel(fieldId(name));
  const own = `${id.charAt(0).toLowerCase()}${id.slice(1)}`;
  for (const member of [own, name]) if (member in found) return (found as Members)[member];
  const { message, body, value } = found as Members;
  return memberOf(message, name) ?? memberOf(body, name) ?? memberOf(value, name);
}

/** A message with several tags has its tag as a field. */
function tagOf(found: unknown, expected: unknown): unknown {
  if (!(found instanceof Object) || !["number", "string"].includes(typeof expected)) return undefined;
  const { message, body } = found as Members;
  return message instanceof Object ? (message as Members)["tag"] : tagOf(body, expected);
}

function isScalar(value: unknown): boolean {
  return typeof value !== "object" || value === null || "$bytes" in value || "$bigint" in value;
}

function isSame(found: unknown, expected: unknown, model: Model): boolean {
  if (expected === null) return ["undefined", "number", "bigint"].includes(typeof found);
  if (typeof expected === "object") {
    const [text] = Object.values(expected ?? {});
    return (found instanceof Uint8Array ? Buffer.from(found).toString("hex") : String(found)) === text;
  }
  if (typeof expected === "boolean") return Boolean(found) === expected;
  if (typeof expected === "number") return [expected, ...rawNumbersOf(expected, model)].includes(Number(found));
  if (found === expected) return true;
  if (typeof found === "number") return numbersOf(String(expected), model).includes(found);
  const forms = ["ipv4", "ipv6"] as const;
  const addresses = forms.map((form) => Buffer.from(bytesOfText(String(expected), form) ?? []).toString("hex"));
  return found instanceof Uint8Array && addresses.includes(Buffer.from(found).toString("hex"));
}

/** A value as readers return it, for each number of the schema: without its scale. */
function rawNumbersOf(value: number, { versions }: Model): readonly number[] {
  const steps = versions.flatMap((version) => version.families.flatMap(({ frame }) => stepsWithin(frame, version)));
  return steps.flatMap((step) => {
    if (step.kind !== "number") return [];
    return step.scaling === undefined ? value : rawOf(value, step.scaling);
  });
}

/** What a name stands for in any enum. */
function numbersOf(name: string, { all }: Model): readonly number[] {
  return all.types.flatMap(({ step }) =>
    step.kind === "number" ? (step.names ?? []).filter((one) => one.name === name).map(({ number }) => number) : [],
  );
}

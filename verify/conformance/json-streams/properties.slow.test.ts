import { join } from "node:path";
import { expect, test } from "vitest";
import { WireError } from "../../../runtime/wire/index.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { tries } from "../../../test/support/effort.ts";
import { anySeed } from "../../../test/support/seed.ts";
import { seededRandom } from "../../../test/support/seeded-random.ts";
import { checkedSchema, checkedSchemas, root } from "../codecs/schemas.ts";
import { olderJson } from "./hostile-input.ts";
import { olderSchema, olderTexts } from "./older-texts.ts";
import { checkJson, checkStream, validatorOf } from "./properties.ts";
import { outcome, randomFrames, type Subject, subjectsOf } from "./subjects.ts";

const folder = sharedDirectory(join(root, "verify/conformance/codecs/tmp-"));

const seed = anySeed();

test.each(checkedSchemas(tries(60)))(`$file: JSON and streams (HAWSER_SEED=${seed})`, async (schema) => {
  const random = seededRandom(seed);
  const problems: string[] = [];
  for (const subject of await subjectsOf(schema, folder)) {
    const frames = randomFrames(subject, random, schema.randomMessages);
    const { stream, family } = subject;
    for (const check of [
      () => checkJson(subject, frames, random),
      () => stream && checkStream(subject, stream, frames, random),
    ]) {
      try {
        check();
      } catch (error) {
        problems.push(`${family.name}: ${String(error).slice(0, 600)}`);
      }
    }
  }
  expect(problems).toEqual([]);
});

test(`JSON without the fields of later versions says the same as a frame without them (HAWSER_SEED=${seed})`, async () => {
  const schema = checkedSchema("test/codegen/emit/conditional-defaults.yaml", 0);
  const [subject] = (await subjectsOf(schema, folder)) as [Subject];
  const { codec, json } = subject;
  const older = randomFrames(subject, seededRandom(seed), 600).filter((frame) => frame[0] === 1);
  expect(older.length).toBeGreaterThan(100);
  for (const frame of older) {
    const message = codec.decode(frame) as { readonly type: string };
    const read = json.fromJson(olderJson(json.toJson(message), schema.model));
    // No field demands one with `when: rest`, so it stays absent.
    for (const version of message.type === "Short" ? [1] : [1, 2])
      expect(codec.encode(read, version).slice()).toEqual(codec.encode(message, version).slice());
  }
});

test("the reader and the JSON Schema take what any version can say, and no value that an older one only drops", async () => {
  const [subject] = (await subjectsOf(olderSchema(), folder)) as [Subject];
  const isValid = validatorOf(subject);
  // As docs/protocols/json.md says, only the reader checks the `when` of a field that some version lacks.
  const onlyReaderRefuses = '{"type":"Place","isExpress":false,"fee":1}';
  for (const [text, refusal] of olderTexts) {
    const read = outcome(() => subject.json.toJson(subject.json.fromJson(text)));
    expect(read instanceof WireError ? `${read.code} ${read.path}` : read).toBe(refusal ?? text);
    expect(isValid(text), text).toBe(refusal === undefined || text === onlyReaderRefuses);
  }
});

test("nothing-in-one-version.yaml: JSON names a number of an enum that only a later version names", async () => {
  const schema = checkedSchema("test/codegen/emit/nothing-in-one-version.yaml", 0);
  const [subject] = (await subjectsOf(schema, folder)) as [Subject];
  const frame = Uint8Array.of(1, 1, 1);
  expect(subject.json.toJson(subject.codec.decode(frame))).toBe('{"type":"Order","card":{},"state":"Open"}');
  checkJson(subject, [frame], seededRandom(seed));
});

test("strict.yaml: the JSON Schema refuses an empty text whose `when` is its own length, as the reader does", async () => {
  const [subject] = (await subjectsOf(checkedSchema("test/codegen/emit/steps/strict.yaml", 0), folder)) as [Subject];
  const isValid = validatorOf(subject);
  for (const [field, isRight] of [
    ["", true],
    ['"text":null,', true],
    ['"text":"a",', true],
    ['"text":"",', false],
  ] as const) {
    const text = `{"type":"Ending",${field}"data":""}`;
    const isRead = !(outcome(() => subject.json.fromJson(text)) instanceof WireError);
    expect([isRead, isValid(text)], text).toEqual([isRight, isRight]);
  }
});

test("strict.yaml: the JSON Schema refuses bytes to the end after an absent field with `when: rest`", async () => {
  const [subject] = (await subjectsOf(checkedSchema("test/codegen/emit/steps/strict.yaml", 0), folder)) as [Subject];
  const isValid = validatorOf(subject);
  expect(isValid('{"type":"Ending","one":1,"other":2,"data":"0000"}')).toBe(true);
  expect(isValid('{"type":"Ending","one":1,"data":""}')).toBe(true);
  expect(isValid('{"type":"Ending","one":1,"data":"0000"}')).toBe(false);
});

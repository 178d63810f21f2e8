import { afterAll, describe, expect, test } from "vitest";
import { anySeed } from "../../test/support/seed.ts";
import { Random } from "../shared/random.ts";
import { Work } from "./coverage.ts";
import { findingFiles, readCorpus, readFinding } from "./files.ts";
import { examined, Fuzzer } from "./fuzzer.ts";
import { hex } from "./hex.ts";
import { chooseAttack } from "./hostile.ts";
import { InstrumentedCode } from "./instrument.ts";
import { loadParserTargets } from "./parser-targets.ts";
import { loadTargets } from "./targets.ts";

/** Tests the stored results of fuzzing: inputs that reach much of the codecs, and those that once broke a guarantee. */
const work = new Work();
const code = new InstrumentedCode(work);
afterAll(() => code.remove());
const targets = await loadTargets(code, work);
const parsers = await loadParserTargets(code, work);

describe.each(targets)("$name", (target) => {
  const inputs = readCorpus(target.name);

  test("keeps its promises for every input that was kept", () => {
    expect(inputs.length).toBeGreaterThan(0);
    const broken = inputs.flatMap((input) => {
      const error = examined(target, input);
      return error === undefined ? [] : [`${hex(input)}: ${error.message}`];
    });
    expect(broken).toEqual([]);
  });

  test("keeps them when a value of a message is replaced", () => {
    const random = new Random(inputs.length);
    const broken = inputs.flatMap((input) => {
      const decoded = decodedOrRefused(() => target.decode(input));
      const attack = chooseAttack(decoded?.message, random);
      const error = decoded && examined(target, input, attack);
      return error === undefined ? [] : [`${hex(input)}, ${attack.value}: ${error.message}`];
    });
    expect(broken).toEqual([]);
  });
});

test.each(parsers)(
  "$name keeps its promises for its seeds, for every input that was kept, and for 300 new ones",
  (target) => {
    const fuzzer = new Fuzzer(target, anySeed(), readCorpus(target.name));
    for (let count = 0; count < 300; count++) fuzzer.step(false);
    expect(fuzzer.findings.map(({ frame, error }) => `${hex(frame)}: ${error.message}`)).toEqual([]);
    expect(fuzzer.corpus.size).toBeGreaterThan(1);
  },
);

test.each([...findingFiles()])("%s", (file) => {
  const { target: name, frame, attack } = readFinding(file);
  const target = [...targets, ...parsers].find((candidate) => candidate.name === name);
  if (target === undefined) throw new Error(`no target is named ${name}: the file lies in the wrong folder`);
  expect(examined(target, frame, attack)).toBeUndefined();
});

function decodedOrRefused<Value>(decode: () => Value): Value | undefined {
  try {
    return decode();
  } catch {
    return undefined;
  }
}

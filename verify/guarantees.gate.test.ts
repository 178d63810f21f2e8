import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { guarantees } from "./guarantees.ts";
import { features } from "./nemesis/features/index.ts";
import { plantedBugs } from "./releases/planted-bugs.ts";
import { editsFit, readHints } from "./shared/mutated-copy.ts";
import { mutations } from "./simulator/mutations.ts";

const read = (path: string) => readFileSync(join(import.meta.dirname, path), "utf8");

function sentencesOf(markdown: string): readonly string[] {
  const text = markdown
    .replace(/^#.*$/gm, "")
    .replace(/^\|.*\n\| ---.*$/gm, "")
    .replace(/\[([^\]]*)\]\([^)]*\)/g, "$1")
    .replaceAll("**", "");
  return text.split(/\n(?=[-|] |\n)/).flatMap((block) => {
    const line = block.replace(/\s+/g, " ").trim();
    if (line.startsWith("| ")) return [line.slice(2)];
    return line === "" ? [] : line.replace(/^- /, "").split(/(?<=\.) (?=[A-Z`])/);
  });
}

const sentences = sentencesOf(read("../docs/explanations/guarantees.md").split("## What is not promised")[0]!);
const entries = Object.entries(guarantees);

test("each sentence of guarantees.md has an entry in guarantees.ts, and each entry one sentence", () => {
  expect(sentences.filter((sentence) => !entries.some(([start]) => sentence.startsWith(start)))).toEqual([]);
  const fitsOne = (start: string) => sentences.filter((sentence) => sentence.startsWith(start)).length === 1;
  expect(Object.keys(guarantees).filter((start) => !fitsOne(start))).toEqual([]);
});

test("each promise has a check", () => {
  const bare = entries.filter(
    ([, { nemesis = [], simulator = [], releases = [], isNotAGuarantee }]) =>
      !isNotAGuarantee && nemesis.length + simulator.length + releases.length === 0,
  );
  expect(bare).toEqual([]);
});

test("each check of the nemesis exists, and so has its control in checks.slow.test.ts", () => {
  const names = features.flatMap(({ checks }) => Object.keys(checks));
  expect(new Set(names).size).toBe(names.length);
  expect(entries.flatMap(([, { nemesis = [] }]) => nemesis).filter((name) => !names.includes(name))).toEqual([]);
});

test("each check of the oracle for releases has a planted bug that fits the sources", () => {
  expect(
    editsFit(
      ".",
      Object.entries(plantedBugs).map(([name, bug]) => ({ ...bug, name })),
    ),
  ).toBe(true);
});

test("a planted bug breaks each check of the simulator", () => {
  const hints = readHints(join(import.meta.dirname, "simulator/mutation-hints.json"));
  const broken = mutations.map(({ name }) => hints[name]?.guarantee);
  expect(entries.flatMap(([, { simulator = [] }]) => simulator).filter((name) => !broken.includes(name))).toEqual([]);
});

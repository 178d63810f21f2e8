import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FOLDER as ETCD } from "./etcd-simulation/mutated-copy.ts";
import { mutations as etcdMutations } from "./etcd-simulation/mutations.ts";
import { guarantees } from "./guarantees.ts";
import { features } from "./nemesis/features/index.ts";
import { plantedBugs as nemesisBugs } from "./nemesis/other-code.ts";
import { plantedBugs } from "./releases/planted-bugs.ts";
import { type Edit, editsFit, readHints } from "./shared/mutated-copy.ts";
import { FOLDER as SIMULATED } from "./simulator/mutated-copy.ts";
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

// The searches for planted bugs run only when an oracle changes, so the gate notices an edit that has outdated one.
test("each planted bug fits the sources", () => {
  const named = (bugs: Readonly<Record<string, Edit>>) => Object.entries(bugs).map(([name, bug]) => ({ ...bug, name }));
  const etcdEdits = etcdMutations.flatMap(({ name, edits }) => edits.map((edit) => ({ ...edit, name })));
  const unfit: string[] = [];
  const note = (line: string) => void unfit.push(line);
  editsFit(".", [...named(plantedBugs), ...named(nemesisBugs)], note);
  editsFit(SIMULATED, mutations, note);
  editsFit(ETCD, etcdEdits, note);
  expect(unfit).toEqual([]);
});

test("a planted bug breaks each check of the simulator", () => {
  const hints = readHints(join(import.meta.dirname, "simulator/mutation-hints.json"));
  const broken = mutations.map(({ name }) => hints[name]?.guarantee);
  expect(entries.flatMap(([, { simulator = [] }]) => simulator).filter((name) => !broken.includes(name))).toEqual([]);
});

import { expect, test } from "vitest";
import { restorableSpans } from "../../runtime/operations/archive/history/restorable-spans.ts";
import { planRestore, type Wanted } from "../../runtime/operations/archive/history/restore-plan.ts";
import { readTree } from "../../runtime/operations/archive/read-tree.ts";
import { withIntactFiles } from "../../runtime/operations/archive/restore-run.ts";
import { ArchiveModel, type Entry, type Faults, lineOf, type Upload } from "../support/archive-model.ts";
import { tries } from "../support/effort.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";

// The model knows every entry of every store, and judges each restore without the tree.
const ROUNDS = tries(8);

test.each<[string, Faults]>([
  ["restarts, restores and copies", {}],
  ["wrong clocks", { clocks: true }],
  ["second writers", { rivals: true }],
  ["changed keys and lost files", { keys: true, losses: true }],
  ["all faults", { clocks: true, rivals: true, keys: true, losses: true }],
])(
  "with %s, each restore equals the model or is refused with the true reason",
  { timeout: 600_000 },
  async (_, faults) => {
    const random = seededRandom(anySeed());
    let reuseCount = 0;
    for (let round = 0; round < ROUNDS || (reuseCount === 0 && round < 100); round++) {
      const model = new ArchiveModel(random, faults);
      try {
        for (let step = 0; step < 16; step++) {
          await model.step();
          await checkNewest(model);
          await checkEntry(model, model.pick(model.entries).index);
          await checkTime(model, model.pick(model.entries).atUnixMs + model.pick([-1, 0, 1, 1_500]), faults);
        }
        await checkOldCopy(model);
        await checkSpans(model);
      } catch (cause) {
        throw new Error(model.describe(`${cause}`), { cause });
      }
      reuseCount += model.openings.filter(({ reused }) => reused).length;
    }
    expect(reuseCount).toBeGreaterThan(0);
  },
);

function restore(model: ArchiveModel, wanted: Wanted): Promise<Entry | Error | undefined> {
  const archive = model.archive(model.key);
  const restored = withIntactFiles(
    archive,
    wanted,
    () => {},
    (plan) => model.read(archive, plan),
  );
  return restored.catch((error) => ("code" in error ? error : Promise.reject(error)));
}

/** The entries that the names of the files show. */
function listed({ uploads, files }: ArchiveModel): Entry[] {
  return uploads.filter(({ paths }) => files.has(paths.at(-1) as string)).flatMap(({ entries }) => entries);
}

/** Whether intact files with the present key lead to the entry. */
function isRestorable(model: ArchiveModel, entry: Entry | undefined): boolean {
  const isUsable = ({ paths, key }: Upload) =>
    key === model.key && paths.every((path) => model.files.get(path)?.length);
  const holders = model.uploads.filter((upload) => entry && upload.entries.includes(entry) && isUsable(upload));
  if (holders.some(({ isSnapshot }) => isSnapshot)) return true;
  return holders.length > 0 && entry?.before?.index === (entry?.index ?? 0) - 1 && isRestorable(model, entry?.before);
}

const nameOf = (result: Entry | Error | undefined) =>
  result instanceof Error ? result.message : `entry ${result?.index} of epoch ${result?.epoch}`;

function expectLackOfFiles(model: ArchiveModel, error: Error, candidates: readonly Entry[]): void {
  const hasOtherKey = model.uploads.some(({ key }) => key !== model.key);
  expect(error.message).toMatch(hasOtherKey ? /it lacks|encrypted/ : /it lacks/);
  expect(
    candidates.every((entry) => isRestorable(model, entry)),
    error.message,
  ).toBe(false);
}

async function checkNewest(model: ArchiveModel): Promise<void> {
  let result = await restore(model, {});
  if (model.rival !== undefined) {
    expect(nameOf(result)).toContain("two servers");
    result = await restore(model, { chain: model.service.opening?.chain.name });
  }
  const line = lineOf(model.service.last);
  const shown = listed(model);
  if (shown.length === 0) return expect(result).toBeUndefined();
  const advised = Number(/--at (\d+) gives/.exec(nameOf(result))?.[1] ?? 0);
  if (advised > 0 && !model.story.some((name) => name === "restoreFile" || name === "elections"))
    expect(shown.includes(line[advised - 1] as Entry), nameOf(result)).toBe(true);
  // Nothing may show that the very last files are lost.
  const newest = line.findLast((entry) => shown.includes(entry));
  if (result instanceof Error) expectLackOfFiles(model, result, line.slice(newest ? line.indexOf(newest) : 0));
  else expect(nameOf(result)).toBe(nameOf(newest));
}

async function checkEntry(model: ArchiveModel, index: number): Promise<void> {
  const result = await restore(model, { index });
  const found = new Set(listed(model).filter((entry) => entry.index === index));
  const own = lineOf(model.service.last).find((entry) => entry.index === index);
  if (found.size === 0) return expect(nameOf(result)).toContain("no state for that entry");
  if (!(result instanceof Error)) {
    expect(result?.index).toBe(index);
    if (own !== undefined && found.has(own)) expect(nameOf(result)).toBe(nameOf(own));
  } else if (result.message.includes("only an abandoned")) expect(found.has(own as Entry), result.message).toBe(false);
  else if (result.message.includes("several histories")) expect(found.size).toBeGreaterThan(1);
  else expectLackOfFiles(model, result, [...found]);
}

async function checkTime(model: ArchiveModel, atUnixMs: number, { clocks, rivals }: Faults): Promise<void> {
  const result = await restore(model, { atUnixMs });
  const about = `at ${atUnixMs}: ${nameOf(result)}`;
  const shown = listed(model);
  const isPast = (entry: Entry) => entry.atUnixMs <= atUnixMs;
  const nextOf = (entry: Entry) => model.entries.find(({ before, store }) => before === entry && store === entry.store);
  const stores = [...new Set(shown.map(({ store }) => store))];
  const states = stores.flatMap(
    (store) =>
      shown.filter((entry) => entry.store === store && isPast(entry)).sort((a, b) => b.index - a.index)[0] ?? [],
  );
  // A store with a wrong clock does not hold the times between its replacement and its next file.
  const hasYielded = (state: Entry) => {
    const ends = model.uploads.flatMap(({ entries }) => [entries[0]!, entries.at(-1)!]);
    const own = ends.findLast((entry) => entry.store === state.store && isPast(entry) && shown.includes(entry));
    return clocks && states.some((other) => other.epoch > state.epoch && other.atUnixMs >= (own?.atUnixMs ?? 0));
  };
  const goesOn = (state: Entry) => shown.some(({ store, index }) => store === state.store && index > state.index);
  // A copy continues the history of its store. If it sets the time back, that holds for the store's entries too.
  const isSetBack = (state: Entry) => {
    const last = model.entries.findLast(({ store }) => store === state.store) as Entry;
    return clocks && states.some((other) => other !== state && lineOf(other).includes(last));
  };
  const running = states.filter((state) => goesOn(state) && !hasYielded(state) && !isSetBack(state));
  if (!(result instanceof Error)) {
    expect(states.map(nameOf), about).toContain(nameOf(result));
    // Several entries can have the last millisecond of a history.
    const next = nextOf(result as Entry);
    if (!clocks && result?.atUnixMs !== atUnixMs) expect(next && isPast(next), about).toBeFalsy();
    // A clone of an idle store looks like its successor.
    if (!rivals) expect(running.filter((state) => state !== result).map(nameOf), about).toEqual([]);
    if (!clocks && !rivals) expect(result?.atUnixMs, about).toBe(model.entries.findLast(isPast)?.atUnixMs);
  } else if (about.includes("both have"))
    expect((clocks && states.length > 1) || model.story.includes("rival"), about).toBe(true);
  else if (about.includes("no state"))
    expect(states.filter((state) => isRestorable(model, state)).map(nameOf), about).toEqual([]);
  else if (about.includes("an unreadable file")) expect(model.story.join(), about).toContain("/origin");
  else if (about.includes("clock was ahead"))
    expect(
      shown.some((entry) => lineOf(entry).some((earlier) => earlier.atUnixMs > entry.atUnixMs)),
      about,
    ).toBe(true);
  else if (about.includes("ends with")) expect(running.map(nameOf), about).toEqual([]);
  else {
    // The file with the next entry tells its time.
    const nextOnes = model.entries.filter(({ before }) => states.includes(before as Entry));
    expectLackOfFiles(model, result, [...states, ...nextOnes]);
  }
}

async function checkOldCopy(model: ArchiveModel): Promise<void> {
  const known = model.service.opening?.origin.index ?? 0;
  const last = model.pick(
    lineOf(model.service.last).filter(({ index, store }) => store === model.service && index < known),
  );
  if (last === undefined || model.rival !== undefined) return;
  const copy = { last, epoch: 2 ** 40, queue: [], loadedIndex: last.index };
  await expect(model.opening(copy, "Leader").then(({ origin }) => origin.cause)).rejects.toThrow(
    "this store lacks entries",
  );
}

async function checkSpans(model: ArchiveModel): Promise<void> {
  const tree = await readTree(model.archive(model.key));
  const damaged = new Set([...model.files].filter(([, bytes]) => bytes.length === 0).map(([path]) => path));
  const spans = restorableSpans(tree, damaged).filter(({ refusal }) => refusal === undefined);
  for (const atUnixMs of new Set(listed(model).flatMap((entry) => [-1, 0, 1].map((step) => entry.atUnixMs + step)))) {
    const plan = () => planRestore(tree, { atUnixMs }, damaged);
    if (spans.some((span) => span.fromUnixMs <= atUnixMs && atUnixMs <= span.toUnixMs)) plan();
    else expect(plan, `at ${atUnixMs}`).toThrow(/archive|history|entries/);
  }
}

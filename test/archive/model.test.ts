import { describe, expect, test } from "vitest";
import type { Origin } from "../../generated/chain-origin/messages.ts";
import { planRestore, type Wanted } from "../../runtime/operations/archive/history/restore-plan.ts";
import { historyTree } from "../../runtime/operations/archive/history/tree.ts";
import {
  type Chain,
  type ChainFiles,
  chainOf,
  chainsIn,
  filesIn,
  logPath,
  originPath,
  partPath,
  partPathsOf,
  snapshotPath,
} from "../../runtime/operations/archive/names.ts";
import { openingOf } from "../../runtime/operations/archive/opening.ts";
import type { ShippedEntry } from "../../runtime/operations/archive/shipped-entries.ts";
import {
  ShipperCore,
  type ShipperEffect,
  type ShipperEvent,
  type Task,
} from "../../runtime/operations/archive/shipper-core.ts";
import { ServerLimits } from "../../runtime/server/limits.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";

/** The real shipper and the real planner on a place in memory, with a clock that the test moves. */
const STORE = "00000001-0000-8000-8000-000000000000";
const START = Date.UTC(2030, 0, 1);

type Fate = "stored" | "lost" | "unanswered" | "late";

class World {
  now = 0;
  isAway = false;
  /** What becomes of the next write. `unanswered` and `late` fail, and take effect at once or after the next write of a snapshot. */
  fate = (): Fate => "stored";
  /** A part has the entry whose state it holds. */
  readonly files = new Map<string, number | undefined>();
  readonly late: [string, number | undefined][] = [];
  readonly origins = new Map<string, Origin>();
  #count = 0;

  next(): number {
    return ++this.#count;
  }

  /** Returns whether the writer hears of a success. */
  write(path: string, content?: number): boolean {
    const fate = this.fate();
    const late = path.includes("/log-") ? [] : this.late.splice(0);
    if (fate === "late") this.late.push([path, content]);
    else if (fate !== "lost") this.files.set(path, content);
    for (const file of late) this.files.set(...file);
    return fate === "stored";
  }

  tree() {
    return historyTree(
      this.chainsNow().map((chain) => ({ ...this.filesOf(chain), origin: this.origins.get(chain.name)! })),
    );
  }

  chainsNow(): readonly Chain[] {
    return chainsIn([...new Set([...this.files.keys()].map((path) => path.split("/")[0] ?? ""))]);
  }

  filesOf(chain: Chain): ChainFiles {
    const own = [...this.files.keys()].filter((path) => path.startsWith(`${chain.name}/`));
    return filesIn(
      chain,
      own.map((path) => path.split("/")[1] ?? ""),
    );
  }

  /** The epoch of each entry that a restore would apply, after those of its snapshot. */
  async restored(wanted: Wanted = {}) {
    const plan = planRestore(this.tree(), wanted);
    for (const path of plan ? partPathsOf(plan.snapshot) : []) expect(this.files.get(path)).toBe(plan?.snapshot.index);
    const entries = plan?.logs.flatMap(({ file, from, to }) =>
      Array.from({ length: to - from + 1 }, (_, at) => ({ index: from + at, epoch: file.epoch })),
    );
    return plan && entries && [{ index: plan.snapshot.index, epoch: plan.snapshot.epoch }, ...entries];
  }
}

const restores = new WeakSet<ShippedEntry>();

/** One leadership of a store, which begins by applying the log that it has. */
class Leader {
  readonly core: ShipperCore;
  readonly log: ShippedEntry[];
  readonly reports: ShipperEffect[] = [];
  readonly #world: World;
  readonly #epoch: number;
  #tasks: { readonly task: Task; readonly endsAt: number; readonly state: ShippedEntry | undefined }[] = [];

  constructor(world: World, log: readonly ShippedEntry[] = [], more: Partial<ServerLimits> = {}) {
    this.#world = world;
    this.#epoch = world.next();
    this.log = [...log];
    this.core = new ShipperCore({ ...new ServerLimits(), ...more });
    for (const entry of log) this.step({ type: "entry", entry, changesVersion: false });
    if (log.length === 0) this.write();
    this.step({ type: "role", isLeading: true });
  }

  /** Adds the entry with which a restore ends. */
  restored(): this {
    this.write();
    restores.add(this.log.at(-1)!);
    return this;
  }

  write(changesVersion = false): void {
    const point = { index: this.log.length + 1, epoch: this.#epoch, atUnixMs: START + this.#world.now };
    const entry = { ...point, epochBefore: this.log.at(-1)?.epoch ?? 0, payload: new Uint8Array(100) };
    this.log.push(entry);
    this.step({ type: "entry", entry, changesVersion });
  }

  /** A snapshot takes 3 s, and all else 100 ms. */
  step(event: ShipperEvent): void {
    for (const task of this.core.step(event, this.#world.now)) {
      if (task.type === "backupFailed" || task.type === "backupResumed") this.reports.push(task);
      else
        this.#tasks.push({
          task,
          endsAt: this.#world.now + (task.type === "storeParts" ? 2_900 : 100),
          state: this.log.at(-1),
        });
    }
  }

  tick(): void {
    const { now } = this.#world;
    const due = this.#tasks.filter(({ endsAt }) => endsAt <= now);
    this.#tasks = this.#tasks.filter(({ endsAt }) => endsAt > now);
    for (const { task, state } of due) this.step(this.#outcomeOf(task, state as ShippedEntry));
    if ((this.core.nextDeadline ?? Number.POSITIVE_INFINITY) <= now) this.step({ type: "deadline" });
  }

  #outcomeOf(task: Task, state: ShippedEntry): ShipperEvent {
    const world = this.#world;
    const writer = this.#epoch.toString(16).padStart(12, "0");
    const failed = { type: "failed", task, problem: "away" } as const;
    if (world.isAway) return failed;
    if (task.type === "open") {
      const number = (world.chainsNow()[0]?.number ?? 0) + 1;
      const epochs = this.log.filter(({ epoch, epochBefore }) => epoch !== epochBefore);
      const restoreIndex = this.log.findLast((entry) => restores.has(entry))?.index ?? 0;
      const history = { index: this.log.length, epochs, restoreIndex };
      const atUnixMs = START + world.now;
      const leader = { writer, cause: task.cause, atUnixMs, history, code: { version: 1 } };
      const log = { appliedAfter: 0, queuedAfter: (this.core.firstQueuedIndex ?? history.index + 1) - 1 };
      return {
        type: "opened",
        task,
        opening: openingOf(world.tree(), chainOf(number, atUnixMs, STORE, writer), leader, log),
      };
    }
    if (task.type === "storeOrigin") {
      world.origins.set(task.opening.chain.name, task.opening.origin);
      return world.write(originPath(task.opening.chain)) ? { type: "originStored", task } : failed;
    }
    if (task.type === "storeLog") {
      const [first, last] = [task.entries[0], task.entries.at(-1)] as [ShippedEntry, ShippedEntry];
      const start = { firstIndex: first.index, firstAtUnixMs: first.atUnixMs, epochBefore: first.epochBefore };
      return world.write(logPath({ ...last, ...start, chain: task.chain })) ? { type: "logStored", task } : failed;
    }
    if (task.type === "look") {
      const hasRival = world
        .chainsNow()
        .some((chain) => chain.number >= task.opening.chain.number && chain.writer !== writer);
      return { type: "looked", task, finding: hasRival ? "rival" : undefined };
    }
    if (task.type === "storeMark")
      return world.write(snapshotPath(task.snapshot)) ? { type: "markStored", task } : failed;
    for (const path of world.files.keys()) if (path.startsWith(`${task.chain.name}/part-`)) world.files.delete(path);
    const snapshot = { ...state, chain: task.chain, attempt: task.attempt, partCount: 1 };
    const isStored = world.write(partPath(snapshot, 1), state.index);
    return isStored ? { type: "partsStored", task, snapshot, byteLength: 1_000 } : failed;
  }
}

/** Lets time pass. The leaders in `busy` write an entry each 100 ms. */
function pass(world: World, ms: number, busy: readonly Leader[], idle: readonly Leader[] = []): void {
  for (const endsAt = world.now + ms; world.now < endsAt;) {
    world.now += 100;
    for (const leader of busy) leader.write();
    for (const leader of [...busy, ...idle]) leader.tick();
  }
}

/** Checks that a restore gives a beginning of this log, without a hole, and returns its length. */
async function restoredOf(world: World, log: readonly ShippedEntry[], wanted?: Wanted): Promise<number> {
  const points = (await world.restored(wanted)) ?? [];
  const from = (points[0]?.index ?? 1) - 1;
  expect(points).toEqual(log.slice(from, from + points.length).map(({ index, epoch }) => ({ index, epoch })));
  return from + points.length;
}

test("over kills and restores, the archive gives the newest history, and lacks at most two seconds", async () => {
  const random = seededRandom(anySeed());
  for (let round = 0; round < 6; round++) {
    const world = new World();
    const limits = { archiveChainBytes: 200_000 };
    let leader = new Leader(world, [], limits);
    pass(world, 4_000, [leader]);
    for (let turn = 0; turn < 10; turn++) {
      pass(world, 1_500 + random() * 15_000, [leader]);
      const length = await restoredOf(world, leader.log);
      expect(leader.log.length - length).toBeLessThanOrEqual(20);
      const choice = random();
      if (choice < 0.3) continue;
      // The next leader has the whole log after a kill, and what the archive had after a lost disk.
      const kept = choice < 0.6 ? leader.log.length : choice < 0.8 ? length : Math.ceil(length * (0.5 + random() / 2));
      world.now += 1_000;
      leader = new Leader(world, leader.log.slice(0, kept), limits);
      if (choice >= 0.6) leader.restored();
      if (choice >= 0.8) pass(world, 4_000, [leader]);
    }
  }
});

test("writes that fail and still take effect, at once or later, spoil no restore", async () => {
  const random = seededRandom(anySeed());
  const fates: readonly Fate[] = ["stored", "stored", "stored", "lost", "unanswered", "late"];
  for (let round = 0; round < 6; round++) {
    const world = new World();
    const leader = new Leader(world, [], { archiveChainMs: 8_000 });
    pass(world, 4_000, [leader]);
    world.fate = () => fates[Math.floor(random() * fates.length)] as Fate;
    for (let turn = 0; turn < 100; turn++) {
      pass(world, 1_000, [leader]);
      expect(await restoredOf(world, leader.log)).toBeGreaterThan(0);
    }
    world.fate = () => "stored";
    pass(world, 130_000, [], [leader]);
    expect(await restoredOf(world, leader.log)).toBe(leader.log.length);
  }
});

describe("a place that is away", () => {
  test("is reported once, shows as the age, and gets everything later", async () => {
    const world = new World();
    const leader = new Leader(world);
    pass(world, 5_000, [leader]);
    expect(leader.core.status(world.now)?.ageMs).toBeLessThanOrEqual(1_100);
    world.isAway = true;
    pass(world, 30_000, [leader]);
    expect(leader.core.status(world.now)).toEqual({ ageMs: expect.closeTo(30_500, -3.2), problem: "away" });
    world.isAway = false;
    pass(world, 6_000, [], [leader]);
    expect(leader.reports).toEqual([{ type: "backupFailed", problem: "away" }, { type: "backupResumed" }]);
    expect(leader.core.status(world.now)).toEqual({ ageMs: 0 });
    expect(await restoredOf(world, leader.log)).toBe(leader.log.length);
    expect(world.chainsNow()).toHaveLength(1);
  });

  test("for too long leaves a gap that is reported, and a new snapshot closes it", async () => {
    const world = new World();
    const leader = new Leader(world, [], { archiveQueueBytesMax: 100 * 356 });
    pass(world, 5_000, [leader]);
    world.isAway = true;
    pass(world, 15_000, [leader]);
    expect(leader.reports).toContainEqual({
      type: "backupFailed",
      problem: expect.stringMatching(/lack the entries \d+ to \d+/),
    });
    expect(leader.core.status(world.now)?.ageMs).toBeGreaterThan(15_000);
    world.isAway = false;
    pass(world, 10_000, [], [leader]);
    expect(leader.core.status(world.now)).toEqual({ ageMs: 0 });
    expect(await restoredOf(world, leader.log)).toBe(leader.log.length);
    expect(await restoredOf(world, leader.log, { index: 30 })).toBe(30);
    await expect(world.restored({ atUnixMs: START + 10_000 })).rejects.toThrow(
      /among the entries \d+ to \d+, which it lacks/,
    );
    await expect(world.restored({ index: 100 })).rejects.toThrow("no state for that entry");
    await expect(world.restored({ index: 170 })).rejects.toThrow(/it lacks entry 1[45]\d/);
  });
});

test("a time in a gap is refused although a later chain has only earlier entries", async () => {
  const world = new World();
  const first = new Leader(world);
  pass(world, 5_000, [first]);
  world.isAway = true;
  pass(world, 60_000, [first]);
  world.isAway = false;
  pass(world, 1_300, [], [new Leader(world, first.log.slice(0, 51))]);
  pass(world, 5_000, [new Leader(world, first.log)]);
  expect(world.filesOf(world.chainsNow()[1] as Chain).snapshot).toBeUndefined();
  await expect(world.restored({ atUnixMs: START + 20_000 })).rejects.toThrow("that time may lie among the entries");
});

test("leaders that are replaced before they ship anything leave no gap", async () => {
  const world = new World();
  let leader = new Leader(world);
  pass(world, 5_000, [leader]);
  for (let turn = 0; turn < 8; turn++) {
    world.now += 10_000;
    leader = new Leader(world, leader.log);
    leader.write();
  }
  pass(world, 10_000, [], [leader]);
  for (const { index } of leader.log.slice(2)) expect(await restoredOf(world, leader.log, { index })).toBe(index);
});

test("a leader that has only repeated entries of an earlier one hides no later entries", async () => {
  const world = new World();
  let leader = new Leader(world);
  for (let turn = 0; turn < 3; turn++) {
    pass(world, 5_000, [leader]);
    pass(world, 2_000, [], [leader]);
    leader = new Leader(world, leader.log);
  }
  for (let step = 0; step < 20; step++) {
    pass(world, 100, [], [leader]);
    expect(await restoredOf(world, leader.log)).toBe(leader.log.length);
  }
});

test("a new leader repeats only the last seconds of one that has led for long", () => {
  const world = new World();
  const first = new Leader(world);
  pass(world, 60_000, [first]);
  pass(world, 5_000, [new Leader(world, first.log)]);
  const { logs } = world.filesOf(world.chainsNow()[0] as Chain);
  expect(logs[0]?.firstAtUnixMs).toBe(START + 30_000);
});

test("a new version, a long log and a day each begin a chain", () => {
  const world = new World();
  const leader = new Leader(world, [], { archiveChainBytes: 20 * 16_384, archiveChainMs: 100_000 });
  const chainsAfter = (ms: number, isBusy: boolean) => {
    pass(world, ms, isBusy ? [leader] : [], isBusy ? [] : [leader]);
    return world.chainsNow().length;
  };
  expect(chainsAfter(10_000, false)).toBe(1);
  leader.write(true);
  expect([
    chainsAfter(5_000, false),
    chainsAfter(30_000, true),
    chainsAfter(60_000, false),
    chainsAfter(40_000, false),
  ]).toEqual([2, 3, 3, 4]);
});

test("new leaders use the last snapshot, and do not delay the next one", () => {
  const world = new World();
  const limits = { archiveChainMs: 35_000 };
  let log: readonly ShippedEntry[] = [];
  const snapshotCounts = Array.from({ length: 4 }, () => {
    const leader = new Leader(world, log, limits);
    pass(world, 10_000, [leader]);
    expect(leader.core.status(world.now)?.ageMs).toBeLessThanOrEqual(1_100);
    log = leader.log;
    return world.tree().nodes.filter(({ snapshot }) => snapshot).length;
  });
  expect(snapshotCounts).toEqual([1, 1, 1, 2]);
});

test("no time gives a snapshot that is later", async () => {
  const world = new World();
  const leader = new Leader(world, [], { archiveChainMs: 3_450 });
  pass(world, 30_000, [leader]);
  for (let atUnixMs = START + 1_050; atUnixMs < START + 28_000; atUnixMs += 100) {
    const plan = planRestore(world.tree(), { atUnixMs });
    expect(plan?.snapshot.atUnixMs).toBeLessThanOrEqual(atUnixMs);
    expect(await restoredOf(world, leader.log, { atUnixMs })).toBeGreaterThanOrEqual(
      leader.log.filter((entry) => entry.atUnixMs <= atUnixMs).length,
    );
  }
});

test("a stop ships what waits at once", async () => {
  const world = new World();
  const leader = new Leader(world);
  pass(world, 5_500, [leader]);
  leader.step({ type: "stop" });
  expect(leader.core.isSettled).toBe(false);
  pass(world, 200, [], [leader]);
  expect(leader.core.isSettled).toBe(true);
  expect(await restoredOf(world, leader.log)).toBe(leader.log.length);
});

test("a stop completes the snapshot that is under way", async () => {
  const world = new World();
  const leader = new Leader(world);
  pass(world, 1_000, [leader]);
  leader.step({ type: "stop" });
  for (let turn = 0; turn < 100 && !leader.core.isSettled; turn++) pass(world, 100, [], [leader]);
  expect(await restoredOf(world, leader.log)).toBe(leader.log.length);
});

test("after a restore to an earlier entry, each time gives the history that the service had then", async () => {
  const world = new World();
  const first = new Leader(world);
  pass(world, 60_000, [first]);
  world.now += 10_000;
  const second = new Leader(world, first.log.slice(0, 200)).restored();
  pass(world, 10_000, [second]);
  expect(await restoredOf(world, second.log)).toBeGreaterThan(280);
  expect(await restoredOf(world, first.log, { atUnixMs: START + 40_000 })).toBeGreaterThanOrEqual(401);
  expect(await restoredOf(world, second.log, { atUnixMs: START + 75_000 })).toBeGreaterThanOrEqual(250);
  expect(await restoredOf(world, second.log, { index: 250 })).toBe(250);
  expect(await restoredOf(world, first.log, { index: 250, chain: "1" })).toBe(250);
  await expect(world.restored({ index: 500 })).rejects.toThrow("only an abandoned history has entry 500");
  // A third history continues the first, so the second one is abandoned although its chain is newer.
  world.now += 10_000;
  const third = new Leader(world, first.log.slice(0, 590)).restored();
  pass(world, 10_000, [third]);
  expect(await restoredOf(world, first.log, { index: 250 })).toBe(250);
  await expect(world.restored({ atUnixMs: START - 1 })).rejects.toThrow("no state for that entry or time");
});

test("two writers notice each other, and a restore asks which one is right", async () => {
  const world = new World();
  const service = new Leader(world);
  pass(world, 10_000, [service]);
  const copy = new Leader(world, service.log);
  pass(world, 200, [copy]);
  pass(world, 10_000, [service, copy]);
  await expect(world.restored()).rejects.toThrow("two servers with different histories");
  expect(await restoredOf(world, service.log, { chain: "1" })).toBeGreaterThan(180);
  expect(await restoredOf(world, copy.log, { chain: "2" })).toBeGreaterThan(180);
  pass(world, 130_000, [], [service, copy]);
  for (const { core } of [service, copy]) expect(core.status(world.now)?.problem).toContain("another server writes");
  await expect(world.restored()).rejects.toThrow("two servers with different histories");
  pass(world, 600_000, [], [service]);
  expect(service.core.status(world.now)).toEqual({ ageMs: 0 });
  expect(world.chainsNow().length).toBeLessThan(9);
  expect(await restoredOf(world, service.log)).toBe(service.log.length);
});

test("any names give chains and files, or are left out", () => {
  const random = seededRandom(anySeed());
  const chain = chainOf(17, START, STORE, "0123456789ab");
  const log = { chain, firstIndex: 3, index: 9, epochBefore: 1, epoch: 2, firstAtUnixMs: 5, atUnixMs: 6 };
  const name = logPath(log).split("/")[1] ?? "";
  expect(chainsIn(["lost+found", ".DS_Store", chain.name, `${chain.name} (copy)`])).toEqual([chain]);
  expect(filesIn(chain, [name, `${name}.new`, "part-1-000001"])).toEqual({ chain, snapshot: undefined, logs: [log] });
  const changed = (text: string) =>
    text.replace(/./g, (one) =>
      random() < 0.05 ? (["", "-", "9999999999", "é", "."][Math.floor(random() * 5)] ?? "") : one,
    );
  for (let count = 0; count < 2_000; count++) {
    for (const { beganAtUnixMs, number } of chainsIn([changed(chain.name)]))
      expect([beganAtUnixMs, number].every(Number.isSafeInteger)).toBe(true);
    for (const { firstIndex, index } of filesIn(chain, [changed(name)]).logs)
      expect(Number.isSafeInteger(index) && firstIndex <= index).toBe(true);
  }
});

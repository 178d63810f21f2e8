import { expect, test } from "vitest";
import type { LogRecord, WorkOutcome } from "../../generated/log/messages.ts";
import type { AppliedEntry, StateEffect } from "../../runtime/protocol/replicated/replicated-state.ts";
import { tries } from "../support/effort.ts";
import { answersOf, done, ScriptedTable, type Step, session } from "../support/scripted-table.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";

const LIMITS = { workHeldMax: 2, serverRequestsPendingMax: 4 };
const CAPABILITIES = ["a", "b"];

interface ModelJob {
  readonly options: Record<"attemptsMax" | "retryAfterMs" | "delayMs", number>;
  readonly capability: string;
  /** The attempts that have failed. */
  failures: number;
  notBefore: number;
}

/** Plain maps that say what timers, keys and attempts must do, beside a table and a twin that restarts at random. */
class World {
  readonly stage = new ScriptedTable(LIMITS);
  readonly twin = new ScriptedTable(LIMITS);
  readonly seen = new Set<string>();
  readonly #random: () => number;
  #timers = new Map<string, number>();
  readonly #keys = new Map<string, { command: string; result: string; until: number }>();
  readonly #jobs = new Map<number, ModelJob>();
  #view: { records: ReturnType<ScriptedTable["replicated"]["snapshot"]>; bytes: Uint8Array } | undefined;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  step(): void {
    const { stage, twin } = this;
    stage.now += this.#pick([0, 0, 1, 3, 10]);
    const record = this.#record();
    const entry =
      record === undefined
        ? stage.next([], [this.#below(20) === 0 ? { type: "EndSessions", idGap: 5 } : { type: "Wake" }])
        : stage.next([record]);
    const owner = record && stage.replicated.sessions.get(record.sessionId)?.owner;
    const effects = stage.replicated.applyEntry(entry);
    const news = stage.news();
    expect([twin.replicated.applyEntry(entry), twin.news()]).toEqual([effects, news]);
    this.#checkTimers(entry, news);
    this.#checkEnds(effects, news);
    if (record?.type === "Commands") this.#command(record, record.caller ?? owner ?? "", effects);
    this.#checkWork(effects);
    const bytes = stage.snapshot();
    expect(Buffer.compare(twin.snapshot(), bytes)).toBe(0);
    if (this.#below(4) === 0) twin.restart();
    if (this.#below(5) > 0) return;
    if (this.#view !== undefined) expect(Buffer.compare(stage.snapshot(this.#view.records), this.#view.bytes)).toBe(0);
    this.#view = { records: stage.replicated.snapshot(), bytes };
  }

  #record(): LogRecord | undefined {
    const { stage } = this;
    const sessionId = `s${this.#below(5)}`;
    const known = stage.replicated.sessions.get(sessionId);
    if (known === undefined) {
      const capabilities = CAPABILITIES.filter(() => this.#below(3) > 0);
      return session(sessionId, capabilities, this.#pick([undefined, 1, 3, 3]), this.#pick([undefined, "user ann"]));
    }
    const kind = this.#below(20);
    if (kind < 7) {
      const steps = Array.from({ length: this.#below(4) }, () => this.#commandStep());
      const key = this.#below(3) === 0 ? { name: this.#pick(["k", "l"]), keptFor: this.#pick([20, 200]) } : undefined;
      return stage.command(sessionId, key && this.#below(2) === 0 ? [] : steps, {
        key,
        caller: this.#pick([undefined, "", "user ann"]),
      });
    }
    if (kind < 14) {
      const { workId = this.#workId(), attempt = 1 + this.#below(2) } =
        this.#pick([...stage.replicated.attemptsOf(sessionId), undefined]) ?? {};
      const outcome = this.#pick<WorkOutcome>([
        done(),
        done("bad"),
        { type: "Failed", problem: "no" },
        { type: "Returned" },
      ]);
      return stage.report(sessionId, workId, attempt, outcome, this.#below(4) > 0);
    }
    if (kind < 15) return stage.take(sessionId, this.#pick(CAPABILITIES), this.#below(3));
    if (kind < 17) return { type: "AckServerRequest", sessionId, requestId: known.lastServerRequestId };
    return kind < 18
      ? { type: "CloseSession", sessionId, reason: this.#pick(["Expired", "ClientShutdown"] as const) }
      : undefined;
  }

  #commandStep(): Step {
    const name = `t${this.#below(8)}`;
    const options = {
      attemptsMax: 1 + this.#below(4),
      timeoutMs: this.#pick([15, 90]),
      retryAfterMs: this.#pick([0, 4]),
      delayMs: this.#pick([0, 0, 9]),
    };
    const capability = this.#pick(CAPABILITIES);
    const set: Step = ["set", name, this.#below(40) - 3];
    const add: Step = ["add", capability, options];
    return this.#pick<Step>([
      set,
      set,
      set,
      ["cancel", name],
      add,
      add,
      add,
      ["add", capability],
      ["end", this.#workId()],
      ["complete", this.#workId()],
      ["discard"],
      ["throw"],
    ]);
  }

  #checkTimers({ records, service, proposedAt }: AppliedEntry, news: readonly string[]): void {
    const passes = records.length > 0 || service?.[0]?.type === "Wake";
    const due = [...this.#timers]
      .filter(([, at]) => passes && at <= proposedAt)
      .sort(([a, x], [b, y]) => x - y || (a < b ? -1 : 1));
    expect(news.filter((line) => line.startsWith("fired"))).toEqual(due.map(([name]) => `fired ${name}`));
    for (const [name] of due) this.#timers.delete(name);
  }

  /** Attempts end in the order of their numbers, and a job ends in exactly one call of the state machine. */
  #checkEnds(effects: readonly StateEffect[], news: readonly string[]): void {
    const ends: string[] = [];
    for (const effect of effects) {
      if (effect.type !== "attemptEnded") continue;
      const { workId, attempt, outcome, problem } = effect;
      const job = this.#jobs.get(workId) as ModelJob;
      this.seen.add(`${outcome} ${problem?.slice(0, 12)}`);
      expect(attempt).toBe(job.failures + 1);
      if (outcome !== "done") expect(outcome).toBe(attempt === job.options.attemptsMax ? "failed" : "retried");
      job.failures += 1;
      job.notBefore = this.stage.now + job.options.retryAfterMs * 2 ** (attempt - 1);
      if (outcome === "retried") continue;
      this.#jobs.delete(workId);
      ends.push(outcome === "done" ? `done ${workId}` : `failed ${workId}: ${problem}`);
    }
    expect(news.filter((line) => !line.startsWith("fired"))).toEqual(ends);
  }

  #command({ payloads, key }: LogRecord & { type: "Commands" }, owner: string, effects: readonly StateEffect[]): void {
    const { now } = this.stage;
    const command = Buffer.from(payloads[0] ?? []).toString();
    const [result = ""] = answersOf(effects);
    const kept = key && this.#keys.get(`${owner}/${key.name}`);
    if (kept !== undefined && kept.until > now) {
      this.seen.add(`key ${kept.command === command}`);
      expect(result).toBe(kept.command === command ? kept.result : "KeyReused");
      return;
    }
    const steps: Step[] = JSON.parse(command);
    expect(result === "refused").toBe(steps.some(([kind]) => kind === "throw"));
    if (result === "refused") return;
    expect(effects.some((effect) => effect.type === "respond" && effect.firstIndex !== undefined)).toBe(false);
    if (key !== undefined) this.#keys.set(`${owner}/${key.name}`, { command, result, until: now + key.keptFor });
    const returned: unknown[] = JSON.parse(result).slice(2);
    for (let position = steps.findLastIndex(([kind]) => kind === "discard") + 1; position < steps.length; position++) {
      const [step, value] = [steps[position] as Step, returned[position]];
      if (step[0] === "set") this.#timers.set(step[1], now + Math.max(1, step[2]));
      else if (step[0] === "cancel") expect(value).toBe(this.#timers.delete(step[1]));
      else if ((step[0] === "end" || step[0] === "complete") && value === true) this.#jobs.delete(step[1]);
      else if (step[0] === "add" && step[2] !== undefined) {
        const options = step[2] as ModelJob["options"];
        this.#jobs.set(value as number, {
          options,
          capability: step[1],
          failures: 0,
          notBefore: now + options.delayMs,
        });
      }
    }
  }

  #checkWork(effects: readonly StateEffect[]): void {
    const { replicated, now } = this.stage;
    const records = [...replicated.snapshot()];
    const jobs = records.filter((record) => record.type === "Work");
    expect(jobs.filter(({ attempts }) => attempts).map(({ workId }) => workId)).toEqual([...this.#jobs.keys()]);
    expect(replicated.figures.timers).toBe(this.#timers.size);
    const counted = [...replicated.figures.work.values()].reduce(
      (sum, each) => sum + each.delayed + each.waiting + each.running,
      0,
    );
    expect(counted).toBe(jobs.length);
    const untils = [...jobs.flatMap(({ attempts }) => attempts?.until ?? []), ...this.#timers.values()];
    expect(replicated.nextDeadlineUnixMs ?? Number.POSITIVE_INFINITY).toBe(Math.min(...untils));
    for (const [workId, { failures, notBefore }] of this.#jobs) {
      const running = replicated.attempt(workId);
      if (running !== undefined) expect([running.attempt, now >= notBefore]).toEqual([failures + 1, true]);
    }
    for (const { sessionId, capabilities } of replicated.sessions.values()) {
      const jobsMax = Number(capabilities["zraft-work-max"] ?? Number.NaN);
      if (Number.isNaN(jobsMax)) continue;
      const held = jobs.filter(({ holder, attempts }) => holder === sessionId && attempts?.stage !== "Taken");
      expect(held.length).toBeLessThanOrEqual(jobsMax);
      if (held.length === jobsMax || replicated.isSilentWorker(sessionId)) continue;
      // A worker with room leaves only suspects waiting, and only while it holds one.
      const hasSuspect = held.some(({ attempts }) => attempts?.lost);
      const left = jobs.filter(
        ({ capability, attempts }) => capability in capabilities && attempts?.stage === "Waiting",
      );
      expect(left.filter(({ attempts }) => !(hasSuspect && attempts?.lost))).toEqual([]);
      if (left.length > 0) this.seen.add("suspect waits");
    }
    if (effects.some(({ type }) => type === "assigned")) this.seen.add("assigned");
  }

  #workId(): number {
    return this.#pick([0, ...this.#jobs.keys()]) + this.#pick([0, 0, 1]);
  }

  #below(count: number): number {
    return Math.floor(this.#random() * count);
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#below(items.length)] as Item;
  }
}

test("timers, keys and attempts follow a plain model, and a restored member writes the same snapshots", () => {
  const seen = new Set<string>();
  const wanted = [
    "assigned",
    "suspect waits",
    "key true",
    "key false",
    "done undefined",
    "failed the worker h",
    "retried the worker's",
    "failed a bad result",
  ];
  for (let run = 0; run < tries(30) || (run < 1_000 && !wanted.every((kind) => seen.has(kind))); run++) {
    const world = new World(anySeed() + run);
    for (let step = 0; step < 200; step++) world.step();
    for (const kind of world.seen) seen.add(kind);
  }
  expect([...seen]).toEqual(expect.arrayContaining(wanted));
});

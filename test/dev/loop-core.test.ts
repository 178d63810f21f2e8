import * as fc from "fast-check";
import { expect, test } from "vitest";
import { LoopCore, type LoopEffect, type LoopEvent, SILENCE_MAX_MS } from "../../cli/dev/loop-core.ts";

/** Steps a core by lines such as `loaded 2`, and returns its effects in the same form. */
function conversation(...before: readonly string[]): (line: string, now?: number) => string {
  const core = new LoopCore();
  const step = (line: string, now = 0) => {
    const effects = core.step(eventOf(line), now);
    return effects.map((effect) => Object.values(effect).join(" ")).join(", ");
  };
  for (const line of before) step(line);
  return step;
}

function eventOf(line: string): LoopEvent {
  const [type, number] = line.split(" ");
  const value = number === undefined ? undefined : Number(number);
  return { type, program: value, process: value } as LoopEvent;
}

/** Process 1 serves program 1. */
const SERVING = ["saved", "built 1", "loaded 1", "serving 1"];
const REPLACED = [...SERVING, "saved", "built 2", "loaded 2", "ended 1"];

test("the server stops only when the new program is loaded, and that starts only when the server has ended", () => {
  const step = conversation(...SERVING);
  expect(step("saved")).toBe("build");
  expect(step("built 2")).toBe("launch 2 2");
  expect(step("loaded 2")).toBe("stop 1");
  expect(step("ended 1")).toBe("start 2 serve");
  expect(step("serving 2")).toBe("ready");
});

test("a failed build, a program that fails to load and the same program leave the server alone", () => {
  const step = conversation(...SERVING, "saved");
  expect(step("built")).toBe("say keepsOld");
  step("saved");
  expect(step("built 1")).toBe("ready");
  step("saved");
  step("built 2");
  expect(step("ended 2")).toBe("say keepsOld");
});

test("saves during a build cause one more build, and the outdated program never runs", () => {
  const step = conversation(...SERVING, "saved");
  expect([step("saved"), step("saved")]).toEqual(["", ""]);
  expect(step("built 2")).toBe("build");
  expect(step("built 3")).toBe("launch 2 3");
  expect(step("saved")).toBe("kill 2, build");
  expect(step("ended 2")).toBe("");
});

test("a save during a restart lets the restart end", () => {
  const step = conversation(...SERVING, "saved", "built 2", "loaded 2");
  expect(step("saved")).toBe("build");
  expect(step("built")).toBe("say keepsOld");
  expect(step("ended 1")).toBe("start 2 serve");
});

test("the last good program comes back when the new one does not start, and is not tried twice", () => {
  const step = conversation(...REPLACED);
  expect(step("ended 2")).toBe("say goesBack, launch 3 1");
  expect(step("loaded 3")).toBe("start 3 serve");
  expect(step("ended 3")).toBe("say waits");
  step("saved");
  expect(step("built 1")).toBe("launch 4 1");
});

test("a server that crashes starts again, but not for ever", () => {
  const step = conversation(...SERVING);
  for (const process of [1, 2]) {
    expect(step(`ended ${process}`)).toBe(`say crashed, launch ${process + 1} 1`);
    step(`loaded ${process + 1}`);
    expect(step(`serving ${process + 1}`)).toBe("say isBack");
  }
  expect(step("ended 3")).toBe("say crashesOften");
});

test("a server that a command has ended comes back without a save", () => {
  const step = conversation(...SERVING, "ended 1", "loaded 2");
  expect(step("needsReplay 2")).toBe("say replays, launch 3 stored");
  for (const line of ["loaded 3", "ended 3"]) step(line);
  expect(step("loaded 4")).toBe("start 4 replayButLast");
  step("serving 4");
  expect(step("ended 4")).toBe("start 2 serve");
  expect(step("serving 2")).toBe("say isBack");
});

test("the first start lasts through a replay, and ends when a server serves", () => {
  const core = new LoopCore();
  const lines = [
    "saved",
    "built 1",
    "loaded 1",
    "needsReplay 1",
    "loaded 2",
    "serving 2",
    "ended 2",
    "serving 1",
    "ended 1",
  ];
  const isFirst = lines.map((line) => {
    core.step(eventOf(line), 0);
    return core.isFirstStart;
  });
  expect(isFirst).toEqual([true, true, true, true, true, true, true, false, false]);
});

test("a silent server is killed only while it is waited for", () => {
  const step = conversation(...SERVING);
  const later = 10 * SILENCE_MAX_MS;
  for (const line of ["timePassed", "saved", "built 2"]) expect(step(line, later)).not.toContain("kill");
  expect(step("loaded 2", later)).toBe("stop 1");
  step("alive 1", later + 5);
  expect(step("timePassed", later + SILENCE_MAX_MS)).toBe("");
  expect(step("timePassed", later + SILENCE_MAX_MS + 5)).toBe("say hangs, kill 1");
});

test("the code that has written a log repeats it, then without its last entry, and then the loop gives up", () => {
  const step = conversation(...REPLACED);
  expect(step("needsReplay 2")).toBe("say replays, launch 3 stored");
  expect(step("loaded 3")).toBe("start 3 replay");
  expect(step("ended 3")).toBe("launch 4 stored");
  expect(step("loaded 4")).toBe("start 4 replayButLast");
  expect(step("serving 4")).toBe("stop 4");
  expect(step("ended 4")).toBe("start 2 serve");
  expect(step("needsReplay 2")).toBe("kill 2, say cannotReplay");
});

test("the loop ends after its server, and a second signal does not wait", () => {
  const step = conversation(...SERVING, "saved", "built 2");
  expect(step("quit")).toBe("kill 2, stop 1");
  expect(step("saved")).toBe("");
  expect(step("quit")).toBe("kill 1");
  expect(step("ended 1")).toBe("exit");
});

/** Processes and builds that answer in any order. A fault ends a process, or fails a build. */
class World {
  readonly core = new LoopCore();
  readonly processes = new Map<number, { program: unknown; stage: string }>();
  newest = 0;
  building: number | undefined;
  hasExited = false;

  step(event: LoopEvent): void {
    if (event.type === "saved") this.newest += 1;
    for (const effect of this.core.step(event, 0)) this.#perform(effect);
    const users = [...this.processes.values()].filter(({ stage }) =>
      ["starting", "serving", "stopping"].includes(stage),
    );
    expect(users.length).toBeLessThanOrEqual(1);
  }

  /** Returns false if nothing is under way. */
  advance(choice: number, fault?: "ends" | "needsReplay"): boolean {
    const busy = [...this.processes].filter(([, { stage }]) => stage !== "loaded" && (stage !== "serving" || fault));
    const [process, own] = busy[choice % (busy.length + (this.building === undefined ? 0 : 1))] ?? [];
    if (process === undefined || own === undefined) {
      const program = this.building;
      this.building = undefined;
      if (program !== undefined) this.step({ type: "built", program: fault ? undefined : program });
      return program !== undefined;
    }
    const asks = fault === "needsReplay" && own.stage === "starting" && own.program !== "stored";
    const type = asks ? "needsReplay" : (!fault && NEXT[own.stage]) || "ended";
    if (type === "ended") this.processes.delete(process);
    own.stage = asks ? "loaded" : type;
    this.step({ type, process });
    return true;
  }

  #perform(effect: LoopEffect): void {
    if (effect.type === "build") {
      expect(this.building).toBeUndefined();
      this.building = this.newest;
    } else if (effect.type === "exit") this.hasExited = true;
    else if (effect.type === "launch")
      this.processes.set(effect.process, { program: effect.program, stage: "loading" });
    else if ("process" in effect) {
      const own = this.processes.get(effect.process);
      if (effect.type !== "kill") expect(own?.stage).toBe(effect.type === "start" ? "loaded" : "serving");
      if (own !== undefined) own.stage = { start: "starting", stop: "stopping", kill: "killed" }[effect.type];
    }
  }
}

const NEXT: Readonly<Record<string, "loaded" | "serving">> = { loading: "loaded", starting: "serving" };

test("after any saves and faults one process has the store, a good save is served, and no process outlives the loop", async () => {
  const move = fc.tuple(fc.nat(5), fc.constantFrom("saved", "ends", "needsReplay", "on", "on", "on", "on", "on"));
  await fc.assert(
    fc.property(fc.array(move, { maxLength: 60, size: "max" }), fc.boolean(), (moves, quitsAtOnce) => {
      const world = new World();
      for (const [choice, what] of moves) {
        if (what === "saved") world.step({ type: "saved" });
        else world.advance(choice, what === "on" ? undefined : what);
      }
      if (!quitsAtOnce) {
        world.step({ type: "saved" });
        for (let turn = 0; world.advance(turn); turn++);
        expect([...world.processes.values()]).toEqual([{ program: world.newest, stage: "serving" }]);
      }
      world.step({ type: "quit" });
      for (let turn = 0; world.advance(turn); turn++);
      expect([world.hasExited, world.processes.size]).toEqual([true, 0]);
    }),
  );
});

import { execFileSync } from "node:child_process";
import { expect, onTestFinished, test, vi } from "vitest";
import { fullChecks, plantedChecks, weeklyChecks } from "./checks.ts";
import { planOf } from "./plan.ts";
import { Searches } from "./searches.ts";
import { runPlan } from "./steps.ts";

function printedLines(): () => string {
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  const error = vi.spyOn(console, "error").mockImplementation(() => {});
  onTestFinished(() => {
    log.mockRestore();
    error.mockRestore();
  });
  return () => log.mock.calls.join("\n");
}

test("a run fails if one step does, and still runs the others", async () => {
  const printed = printedLines();
  expect(await runPlan({ alone: ["false"], together: ["no-such-program", "echo third"] })).toBe(1);
  expect(printed()).toMatch(/FAILED +\d+ s {2}false/);
  expect(printed()).toMatch(/FAILED +\d+ s {2}no-such-program/);
  expect(printed()).toContain("$ echo third\nthird\n");
  expect(printed()).toContain("steps: 1 passed, 2 failed");
});

test("the summary names the tests that have failed", async () => {
  const printed = printedLines();
  const output =
    "Error: expected by a test\n\u001b[31m FAIL \u001b[0m a.test.ts > adds\nAssertionError: 1 is not 2\n  at a\n";
  const step = `OUTPUT=${encodeURIComponent(output)} node -e console.log(decodeURIComponent(process.env.OUTPUT));process.exit(1)`;
  await runPlan({ alone: [], together: [step] });
  expect(printed()).toContain("exit(1)\n    FAIL  a.test.ts > adds\n    AssertionError: 1 is not 2\nsteps: 0 passed");
});

test("a step has the seed that it names, and never that of the shell", async () => {
  const printed = printedLines();
  vi.stubEnv("HAWSER_SEED", "99");
  onTestFinished(() => void vi.unstubAllEnvs());
  const show = "node -p ['seed',process.env.HAWSER_SEED].join(':')";
  expect(await runPlan({ alone: [], together: [show, `HAWSER_SEED=7 ${show}`] })).toBe(0);
  expect(
    printed()
      .match(/^seed:.*/gm)
      ?.sort(),
  ).toEqual(["seed:", "seed:7"]);
});

test("a long search runs every program with its seed before it repeats one", () => {
  const searches = new Searches();
  const steps = Array.from({ length: 21 }, () => searches.next(7_200, 4711));
  expect(new Set(steps).size).toBe(20);
  expect(steps.indexOf(steps[0], 1)).toBe(20);
  for (const step of steps) expect(step).toContain("4711");
  expect(steps.join("\n")).toContain("test/property/codec.slow.test.ts");
});

test("a search begins no program that is longer than the time that is left", () => {
  const searches = new Searches();
  for (let turn = 0; turn < 9; turn++) expect(searches.next(25, 1)).toContain("simulate");
  expect(searches.next(5, 1)).toBeUndefined();
});

test("a plan starts the longest checks first, and short test files share a process", () => {
  const times = { "a.test.ts": 70, "b.test.ts": 60, "c.test.ts": 50, "d.test.ts": 5, long: 500 };
  const checks = ["c.test.ts", "new.test.ts", "a.test.ts", "long", "b.test.ts"].map((name) => ({ name }));
  const { together, needs } = planOf([...checks, { name: "d.test.ts", needs: ["install"] }], times);
  const steps = together.map((step) => step.replace(/.*vitest run /, ""));
  expect(steps).toEqual(["long", "a.test.ts", "b.test.ts c.test.ts", "new.test.ts", "d.test.ts"]);
  expect(needs?.get(together.at(-1) ?? "")).toEqual(["install"]);
});

test("each slow test is in exactly one run", () => {
  const slow = execFileSync("git", ["ls-files", "-co", "--exclude-standard", "*.slow.test.ts", "*.isolated.test.ts"], {
    encoding: "utf8",
  });
  const names = [...fullChecks(), ...weeklyChecks, ...plantedChecks].map(({ name }) => name);
  expect(names.filter((name) => name.endsWith(".test.ts")).sort()).toEqual(slow.trim().split("\n").sort());
});

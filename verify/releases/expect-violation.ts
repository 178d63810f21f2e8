import { expect } from "vitest";
import { type RunOptions, runWorlds } from "./run.ts";
import { Violation } from "./world/violation.ts";

/** Runs worlds until one ends with this violation, and fails the test if none does. */
export async function expectViolation(options: Omit<RunOptions, "seed" | "worlds">, violation: RegExp): Promise<void> {
  const worlds = Array.from({ length: WORLDS_MAX }, (_, index) => index + 1);
  const endings: string[] = [];
  try {
    for await (const { error } of runWorlds({ ...options, seed: 1, worlds })) {
      if (error !== undefined && violation.test(error.message)) return;
      endings.push(error?.message ?? "no violation");
    }
  } catch (error) {
    if (error instanceof Violation && violation.test(error.message)) return;
    throw error;
  }
  expect.fail(`no world ends with ${violation}:\n${endings.join("\n")}`);
}

/** Fails the test unless each of these worlds runs, checks something, and ends without a violation. */
export async function expectNoViolation(options: Omit<RunOptions, "seed">): Promise<void> {
  const passed: number[] = [];
  for await (const { number, checked, trace, error } of runWorlds({ ...options, seed: 1 })) {
    expect(error, trace.join("\n")).toBeUndefined();
    expect(checked).not.toEqual([]);
    passed.push(number);
  }
  expect(passed).toEqual(options.worlds);
}

const WORLDS_MAX = 12;

/** `times.json` says how long each check takes, in seconds beside two others on two cores, so that runs can start the longest first. */
import { readFileSync, writeFileSync } from "node:fs";

/** How a command or a test file has ended. */
export interface Outcome {
  readonly name: string;
  readonly hasPassed: boolean;
  readonly seconds: number;
}

export type Times = Readonly<Record<string, number>>;

export function readTimes(): Times {
  return JSON.parse(readFileSync(FILE, "utf8"));
}

/** A check that has failed keeps its earlier time, because it may have stopped early, or hung. */
export function saveTimes(outcomes: readonly Outcome[]): void {
  const measured = outcomes
    .filter(({ hasPassed }) => hasPassed)
    .map(({ name, seconds }) => [name, Math.round(seconds)]);
  const times = Object.entries({ ...readTimes(), ...Object.fromEntries(measured) });
  times.sort(([first], [second]) => (first < second ? -1 : 1));
  writeFileSync(FILE, `${JSON.stringify(Object.fromEntries(times), undefined, 2)}\n`);
}

const FILE = new URL("times.json", import.meta.url);

/** Says what the service of a run is like. The servers inherit the choice through their environment. */

export function chooseCode(beginsInFormat5: boolean, converts: boolean): void {
  process.env[FORMAT_MAX] = beginsInFormat5 ? "5" : "";
  process.env[CONVERTS] = String(converts);
}

/** Whether release 2 also converts the registers. */
export function hasConversion(): boolean {
  return process.env[CONVERTS] === "true";
}

/** Whether servers that start now keep the log in format 5. */
export function holdsFormat(): boolean {
  return process.env[FORMAT_MAX] === "5";
}

/** Also true before the choice, so that the help lists every event. */
export function mayChangeFormat(): boolean {
  return process.env[FORMAT_MAX] !== "";
}

/** Lets the servers that start from now on adopt the newest format. */
export function releaseFormat(): void {
  process.env[FORMAT_MAX] = "";
}

const CONVERTS = "NEMESIS_CONVERTS";
const FORMAT_MAX = "LOG_FORMAT_MAX";

/** Says which features the service of a run can use. The servers inherit the choice through their environment. */
import { readFileSync } from "node:fs";
import { parse } from "yaml";

export function chooseCode(changesFormat: boolean, converts: boolean): void {
  const version = hawserVersion();
  process.env[CODE] = changesFormat ? "any format" : "format 3";
  const { versions } = parse(readFileSync(new URL("../../schema/log.yaml", import.meta.url), "utf8"));
  const newest = Object.keys(versions).length;
  // Format 5 refuses to go back while jobs run, and those of the nemesis never rest.
  process.env[FORMAT_MAX] = changesFormat && newest > 4 ? "4" : "";
  process.env[FORMAT] = process.env[FORMAT_MAX] || String(newest);
  process.env[CONVERTS] = String(converts && version !== "0.3.0");
}

export function newestFormat(): number {
  return Number(process.env[FORMAT] ?? 5);
}

/** Whether `run` takes workers and routes, which came in the same release as format 4. */
export function hasApp(): boolean {
  return newestFormat() >= 4;
}

/** Whether release 2 also converts the registers. */
export function hasConversion(): boolean {
  return process.env[CONVERTS] === "true";
}

/** Whether jobs have limits, priorities and own keys. Otherwise the log can change to format 2 and back. */
export function hasJobOptions(): boolean {
  return process.env[CODE] === "format 3";
}

/** Whether the service has `strict`. The runs that change the format of the log stand for existing services, which do not. */
export function isStrict(): boolean {
  return newestFormat() >= 4 && process.env[CODE] !== "any format";
}

/** Whether a follower fails its first start after a release, and fetches a newer snapshot only at its second. */
export function needsSecondStart(): boolean {
  return hawserVersion() === "0.4.0";
}

function hawserVersion(): string {
  return JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8")).version;
}

const CODE = "NEMESIS_CODE";
const CONVERTS = "NEMESIS_CONVERTS";
const FORMAT_MAX = "LOG_FORMAT_MAX";
const FORMAT = "NEMESIS_FORMAT";

/** Says which features the service of a run can use. The servers inherit the choice through their environment. */
import { readFileSync } from "node:fs";

export function chooseCode(changesFormat: boolean): void {
  const { version } = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8"));
  process.env[CODE] = version === "0.2.0" ? version : changesFormat ? "any format" : "format 3";
  process.env[FORMAT] = { "0.2.0": "2", "0.3.0": "3" }[version as string] ?? "4";
}

export function newestFormat(): number {
  return Number(process.env[FORMAT] ?? 4);
}

/** `--commit` can run the code of 0.2.0, which has neither tenants nor format 3 of the log. */
export function isRelease020(): boolean {
  return process.env[CODE] === "0.2.0";
}

/** Whether jobs have limits, priorities and own keys. Otherwise the log can change to format 2 and back. */
export function hasJobOptions(): boolean {
  return process.env[CODE] === "format 3";
}

/** Whether the service has `strict`. The runs that change the format of the log stand for existing services, which do not. */
export function isStrict(): boolean {
  return newestFormat() >= 4 && process.env[CODE] !== "any format";
}

const CODE = "NEMESIS_CODE";
const FORMAT = "NEMESIS_FORMAT";

import type { Logger } from "../telemetry/logging.ts";
import type { Settings } from "./settings.ts";

/** A logger that writes one line for each event: JSON for programs, or text for a terminal. */
export function lineLogger(settings: Settings, output: NodeJS.WriteStream): Logger {
  const lowest = LEVELS.indexOf(settings.text("logLevel")?.toLowerCase() as Level);
  if (lowest === -1) throw settings.wrong("logLevel", "it must be debug, info, warn or error");
  const format = output.isTTY ? textLine : jsonLine;
  const writer = (level: Level) => (fields: object, message: string) => {
    if (LEVELS.indexOf(level) >= lowest) output.write(`${format(level, fields, message)}\n`);
  };
  return { debug: writer("debug"), info: writer("info"), warn: writer("warn"), error: writer("error") };
}

function jsonLine(level: Level, fields: object, msg: string): string {
  return JSON.stringify({ time: new Date().toISOString(), level, msg, ...fields });
}

function textLine(level: Level, fields: object, message: string): string {
  const details = Object.entries(fields)
    .filter(([name, value]) => name !== "event" && name !== "member" && value !== undefined)
    .map(([name, value]) => ` ${name}=${JSON.stringify(value)}`);
  return `${new Date().toTimeString().slice(0, 8)} ${level.padEnd(5)} ${message}${details.join("")}`;
}

type Level = keyof Logger;

const LEVELS: readonly Level[] = ["debug", "info", "warn", "error"];

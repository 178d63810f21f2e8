import { formatLine, type LineFormat } from "../shared/telemetry/log-lines.ts";
import type { Logger } from "../shared/telemetry/logging.ts";
import type { Settings } from "./settings.ts";

/** A logger that writes one line for each event: JSON for programs, or text for a terminal. */
export function lineLogger(settings: Settings, output: NodeJS.WriteStream): Logger {
  const lowest = LEVELS.indexOf(settings.text("logLevel")?.toLowerCase() as Level);
  if (lowest === -1) throw settings.wrong("logLevel", "it must be debug, info, warn or error");
  const format = lineFormatOf(output);
  const writer = (level: Level) => (fields: object, message: string) => {
    if (LEVELS.indexOf(level) >= lowest) output.write(`${formatLine(format, level, fields, message)}\n`);
  };
  return { debug: writer("debug"), info: writer("info"), warn: writer("warn"), error: writer("error") };
}

export function lineFormatOf(output: NodeJS.WriteStream): LineFormat {
  return output.isTTY ? "text" : "json";
}

type Level = keyof Logger;

const LEVELS: readonly Level[] = ["debug", "info", "warn", "error"];

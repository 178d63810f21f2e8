/** The parts of the log that the watchdog's thread needs too, because it writes a line while a handler blocks the logger. */
import type { ServerReport } from "../../protocol/server/server-events.ts";

/** `json` is for programs, and `text` for a terminal. */
export type LineFormat = "json" | "text";

export type StuckEvent = ServerReport & { readonly type: "handlerStuck" };

export function formatLine(format: LineFormat, level: string, fields: object, message: string): string {
  if (format === "json") return JSON.stringify({ time: new Date().toISOString(), level, msg: message, ...fields });
  const details = Object.entries(fields)
    .filter(([name, value]) => name !== "event" && name !== "member" && value !== undefined)
    .map(([name, value]) => ` ${name}=${JSON.stringify(value)}`);
  return `${new Date().toTimeString().slice(0, 8)} ${level.padEnd(5)} ${message}${details.join("")}`;
}

export const stuckLine = {
  level: ({ hasEnded }: StuckEvent): "warn" | "error" => (hasEnded ? "warn" : "error"),
  message: ({ handler, advice, hasEnded }: StuckEvent): string =>
    `${handler} ${hasEnded ? "seemed stuck, but has ended" : "does not end"}. ${advice}`,
  fields: ({ handler, index, at, cpuMs, skipCalls, hasEnded }: StuckEvent): Record<string, unknown> => {
    return { handler, index, at, cpuMs, skipCalls, hasEnded };
  },
};

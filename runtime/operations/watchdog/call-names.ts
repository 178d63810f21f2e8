import type { CallPosition } from "../../../generated/log/messages.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";

/** The name of a call in `SKIP_CALLS`. It needs no quotes in a shell. */
export function callName({ handler, index, id, epoch }: CallPosition): string {
  return `${escaped(handler)}@${index}.${id}.${epoch}`;
}

/** Returns `undefined` for any text that `callName` does not write. */
export function parseCallName(name: string): CallPosition | undefined {
  const match = /^([\w.%]+)@([1-9]\d*)\.([1-9]\d*)\.([1-9]\d*)$/.exec(name);
  if (match === null) return undefined;
  const [index = 0, id = 0, epoch = 0] = match.slice(2).map(Number);
  const call = { handler: unescaped(match[1] as string), index, id, epoch };
  const fits = call.handler.isWellFormed() && Buffer.byteLength(call.handler) <= HANDLER_BYTES_MAX;
  return fits && [index, id, epoch].every(Number.isSafeInteger) && callName(call) === name ? call : undefined;
}

export function checkSkipCalls(names: readonly string[] = []): readonly CallPosition[] {
  const calls = Array.isArray(names) ? names.map((name) => parseCallName(String(name))) : [undefined];
  if (calls.every((call) => call !== undefined)) return calls;
  throw wrongOption(
    "skipCalls",
    "must list calls as the event handlerStuck prints them, such as commands.Pay@12.34.56",
  );
}

function escaped(handler: string): string {
  return handler.replace(/[^\w.]/g, (unit) => `%${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

function unescaped(text: string): string {
  return text.replace(/%([\da-f]{4})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
}

const HANDLER_BYTES_MAX = 0xffff;

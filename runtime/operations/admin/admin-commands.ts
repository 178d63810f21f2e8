import { isDeepStrictEqual } from "node:util";
import type { Action } from "../../../generated/tables/messages.ts";
import {
  type AdminCommand,
  AdminCommandError,
  type JobTypesCommand,
  type RowOrder,
  type RowPut,
  type RowsCommand,
  type StateJson,
} from "../../protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { IMPORTED_ID_MAX } from "../../protocol/shared/imported-ids.ts";
import { limits } from "./limits.ts";
import { checkParameters, tableOf } from "./state-lists.ts";

/**
 * Reads the admin command of a request. Throws `AdminCommandError` for a wrong line, and `InvalidArgumentError` for a wrong
 * parameter.
 */
export type AdminCommandReader = (
  body: string,
  parameters: URLSearchParams,
  json: StateJson,
) => AdminCommand | JobTypesCommand;

/** By path. Each body has JSON lines. */
export const adminCommandReaders: Readonly<Record<string, AdminCommandReader>> = {
  "/api/rows/put": (body, parameters, json) => {
    checkParameters(parameters, ["table", "operator", "version", "last-id"], ["new", "was", "cycle", "in-order"]);
    const order = rowsToPut(body, parameters, json);
    if (!parameters.has("in-order")) refuseRepeatedKeys(order, json);
    return order;
  },
  "/api/rows/delete": (body, parameters, json) => {
    checkParameters(parameters, ["table", "operator"], []);
    const table = knownTable(parameters, json);
    const changes = eachLine(body, (line): RowOrder => ({ delete: json.readKey(table, undefined, line) }));
    return { type: "ChangeRows", table, changes, onlyNew: false };
  },
  ...actionReaders("Retry"),
  ...actionReaders("Cancel"),
  ...actionReaders("Drop"),
  "/api/jobs/split": jobsReader("Split"),
  "/api/jobs/pause": jobTypesReader("PauseJobs"),
  "/api/jobs/resume": jobTypesReader("ResumeJobs"),
};

/** Reads the rows of a put, or of its check. Throws like an `AdminCommandReader`. */
export function rowsToPut(body: string, parameters: URLSearchParams, json: StateJson): RowsCommand {
  const table = knownTable(parameters, json);
  const told = numberOf(parameters, "version", 1, 2 ** 32 - 1);
  const putOf = (line: string): RowPut => {
    const { row, version } = json.readRow(table, line);
    return { put: row, version: told ?? version ?? "unknown" };
  };
  const puts = eachLine(body, putOf, parameters.has("cycle") ? limits.adminCycleLinesMax : limits.adminOrderLinesMax);
  const onlyNew = parameters.has("new");
  const lastId = numberOf(parameters, "last-id", 0, IMPORTED_ID_MAX);
  const order = { type: "ChangeRows", table, onlyNew, lastId } as const;
  if (parameters.has("was")) {
    const [put, was, ...more] = puts;
    if (put === undefined || was === undefined || more.length > 0 || onlyNew)
      throw new InvalidArgumentError("was needs two lines, the new row and the current one, and excludes new");
    if (json.keyText(table, undefined, put.put) !== json.keyText(table, undefined, was.put))
      throw new AdminCommandError(
        "the new row has a different key than the current one: put it, and delete the other",
        0,
      );
    return { ...order, changes: [{ ...put, was: was.put }] };
  }
  return { ...order, changes: puts };
}

/**
 * The operator's name that the log records with an admin command. All operators share one token, so the name is only a
 * claim.
 */
export function operatorOf(parameters: URLSearchParams): string {
  const name = parameters.get("operator") ?? "operator";
  // The log has 255 bytes for the name, and a character takes up to four.
  if (/^\P{C}{1,60}$/u.test(name)) return name;
  throw new InvalidArgumentError("the operator's name must have 1 to 60 printable characters");
}

function jobsReader(action: Action): AdminCommandReader {
  return (body, parameters) => {
    checkParameters(parameters, ["operator"], []);
    return { type: "ChangeJobs", action, workIds: eachLine(body, workIdIn) };
  };
}

function jobTypesReader(type: JobTypesCommand["type"]): AdminCommandReader {
  return (body, parameters) => {
    checkParameters(parameters, ["operator"], []);
    return { type, capabilities: eachLine(body, (line) => nameIn(line, "a job type")) };
  };
}

function actionReaders(action: Action): Readonly<Record<string, AdminCommandReader>> {
  return {
    [`/api/jobs/${action.toLowerCase()}`]: jobsReader(action),
    [`/api/timers/${action.toLowerCase()}`]: (body: string, parameters: URLSearchParams): AdminCommand => {
      checkParameters(parameters, ["operator"], []);
      return { type: "ChangeTimers", action, names: eachLine(body, (line) => nameIn(line, "a timer")) };
    },
  };
}

/** Refuses different rows with the same key. An exact duplicate is allowed, because it loses nothing. */
function refuseRepeatedKeys({ table, changes }: RowsCommand, json: StateJson): void {
  const rows = (changes as readonly RowPut[]).map(({ put }) => put);
  const positions = new Map<string, number>();
  for (const [position, row] of rows.entries()) {
    const key = json.keyText(table, undefined, row);
    const first = positions.get(key) ?? position;
    positions.set(key, first);
    if (!isDeepStrictEqual(rows[first], row))
      throw new AdminCommandError(
        `the row at position ${first} has the key ${key} too, with other values. The parameter in-order applies both`,
        position,
      );
  }
}

function numberOf(parameters: URLSearchParams, name: string, min: number, max: number): number | undefined {
  const text = parameters.get(name);
  if (text === null) return undefined;
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw new InvalidArgumentError(`${name} must be a whole number from ${min} to ${max}`);
}

function workIdIn(line: string): number {
  if (/^\s*\d{1,15}\s*$/.test(line)) return Number(line);
  throw new InvalidArgumentError("the id of a job must be a whole number");
}

function nameIn(line: string, what: string): string {
  try {
    const name: unknown = JSON.parse(line);
    if (typeof name === "string") return name;
  } catch {
    // The error below says what is needed.
  }
  throw new InvalidArgumentError(`the name of ${what} must be a string in JSON`);
}

/** Checks the table first, so that an unknown table is not reported as an error in the first line. */
function knownTable(parameters: URLSearchParams, json: StateJson): string {
  const table = tableOf(parameters);
  json.readKey(table, undefined, "[]");
  return table;
}

function eachLine<Item>(body: string, read: (line: string) => Item, most = limits.adminOrderLinesMax): Item[] {
  const lines = body.trimEnd().split("\n", most + 1);
  if (lines.length > most) throw new AdminCommandError(`an admin command has at most ${most} lines: split it`);
  return lines.map((line, position) => {
    try {
      return read(line);
    } catch (cause) {
      throw cause instanceof InvalidArgumentError ? new AdminCommandError(cause.message, position, { cause }) : cause;
    }
  });
}

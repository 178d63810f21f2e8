import type { Inspection } from "../../protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { limits } from "./limits.ts";

/** The rows, jobs or timers that a request has selected. */
export interface StateList {
  /** Each item as JSON. Only rows have keys. `undefined` stands for an item that a filter has left out. */
  readonly items: Iterable<{ readonly text: string; key?(): string } | undefined>;
  readonly limit: number | undefined;
}

export type ListName = "rows" | "jobs" | "timers";

/** Throws `InvalidArgumentError` for a wrong parameter. `hawser rows` calls this for a directory or a backup. */
export function stateList(name: ListName, inspection: Inspection, parameters: URLSearchParams): StateList {
  const json = inspection.json();
  const limit = limitOf(parameters);
  if (name === "jobs") return { limit, items: jobItems(inspection, parameters) };
  if (name === "timers") {
    checkParameters(parameters, ["limit"], ["failed"]);
    const timers = inspection.timers({ onlyFailed: parameters.has("failed") });
    return { limit, items: mapped(timers, (timer) => ({ text: json.timerText(timer) })) };
  }
  checkParameters(parameters, ["table", "index", "prefix", "from", "to", "after", "limit"], ["reverse", "iso-times"]);
  const [table, index, reverse] = [
    tableOf(parameters),
    parameters.get("index") ?? undefined,
    parameters.has("reverse"),
  ];
  const [prefix, from, to, after] = ["prefix", "from", "to", "after"].map((bound) => {
    const text = parameters.get(bound);
    return text === null ? undefined : json.readKey(table, index, text);
  });
  const rows = inspection.exportedRows(table, {
    index,
    prefix,
    from,
    to,
    reverse,
    [reverse ? "before" : "after"]: after,
  });
  const hasIsoTimes = parameters.has("iso-times");
  const items = mapped(rows, ({ row, release, current }) => ({
    text: json.rowText(table, row, { hasIsoTimes, release }),
    key: () => json.keyText(table, index, current()),
  }));
  return { limit, items };
}

function jobItems(inspection: Inspection, parameters: URLSearchParams): StateList["items"] {
  checkParameters(parameters, ["limit", "type"], ["failed", "iso-times"]);
  const options = { hasIsoTimes: parameters.has("iso-times") };
  const json = inspection.json();
  const type = parameters.get("type");
  const known = inspection.jobTypes();
  if (type !== null && !known.includes(type))
    throw new InvalidArgumentError(
      `the service has no job type ${JSON.stringify(type)}. It has ${known.join(", ") || "none"}`,
    );
  const jobs = inspection.jobs({ onlyFailed: parameters.has("failed") });
  return mapped(jobs, (job) =>
    type === null || job.piece?.type === type ? { text: json.jobText(job, options) } : undefined,
  );
}

/** One page as JSON. It ends early if its items are long. */
export function pageOf(name: ListName, { items, limit = limits.adminItemsPerPage }: StateList): string {
  const { adminItemsPerPageMax: most, adminPageCharactersMax } = limits;
  if (limit > most) throw new InvalidArgumentError(`limit is ${limit}, and a page has at most ${most} ${name}`);
  const [texts, keys]: [string[], string[]] = [[], []];
  let characters = 0;
  let hasMore = false;
  for (const item of items) {
    if (item === undefined) continue;
    const { text, key } = item;
    hasMore = texts.length === limit || characters > adminPageCharactersMax;
    if (hasMore) break;
    texts.push(text);
    if (key !== undefined) keys.push(key());
    characters += text.length;
  }
  return `{"${name}":[${texts}],${name === "rows" ? `"keys":[${keys}],` : ""}"hasMore":${hasMore}}\n`;
}

/** The whole list as JSON lines, in pieces that take about a millisecond each. So a filter can leave a piece empty. */
export function* linesOf({ items, limit = Number.POSITIVE_INFINITY }: StateList): Generator<string> {
  let piece = "";
  let count = 0;
  let skippedCount = 0;
  for (const item of items) {
    if (item === undefined) {
      if (++skippedCount % SKIPPED_PER_PIECE === 0) yield "";
      continue;
    }
    piece += `${item.text}\n`;
    if (++count === limit) break;
    if (piece.length < PIECE_CHARACTERS) continue;
    yield piece;
    piece = "";
  }
  if (piece !== "") yield piece;
}

/** A misspelt parameter must not select or change other data than the operator meant. */
export function checkParameters(given: URLSearchParams, withValue: readonly string[], flags: readonly string[]): void {
  for (const [name, value] of given) {
    if (given.getAll(name).length > 1) throw new InvalidArgumentError(`the parameter ${name} is given twice`);
    if (withValue.includes(name) || (flags.includes(name) && value === "")) continue;
    if (flags.includes(name))
      throw new InvalidArgumentError(`the parameter ${name} takes no value: write it alone, or leave it out`);
    const known = [...withValue.map((one) => `${one}=…`), ...flags].join(", ");
    throw new InvalidArgumentError(
      `the parameter ${JSON.stringify(name)} is wrong, this path takes ${known || "none"}`,
    );
  }
}

export function tableOf(parameters: URLSearchParams): string {
  const table = parameters.get("table");
  if (table === null) throw new InvalidArgumentError("the parameter table is missing");
  return table;
}

function limitOf(parameters: URLSearchParams): number | undefined {
  const limit = parameters.get("limit");
  if (limit === null) return undefined;
  if (/^[1-9]\d{0,14}$/.test(limit)) return Number(limit);
  throw new InvalidArgumentError("limit must be a whole number from 1");
}

function* mapped<Item, Result>(items: Iterable<Item>, map: (item: Item) => Result): Generator<Result> {
  for (const item of items) yield map(item);
}

const PIECE_CHARACTERS = 16 * 1024;
const SKIPPED_PER_PIECE = 500;

import { json as readJson } from "node:stream/consumers";
import type { ListName } from "../../runtime/operations/admin/state-lists.ts";
import type { TableSummary } from "../../runtime/protocol/replicated/system-port.ts";
import { findLeader, type Leader } from "../cluster/admin-client.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import { asCommandError } from "../describe.ts";
import { escaped } from "../store/log-lines.ts";
import type { Source, StateValues } from "./source.ts";
import type { ReportedSchema } from "./table-shape.ts";

export interface ListRequest {
  readonly command: string;
  readonly source: Source;
  readonly values: StateValues;
  readonly name: ListName | "tables";
  readonly parameters: URLSearchParams;
}

/** A running service, a directory or a backup. */
export interface OpenSource {
  tables(): Promise<readonly TableSummary[]>;
  /** The active version of the service; `undefined` if the member does not know it. */
  version(): Promise<number | undefined>;
  schema(): Promise<ReportedSchema>;
  /** The list shows the state at some moment before this resolves. */
  lines(name: ListName, parameters: URLSearchParams): Promise<AsyncIterable<string[]> | Iterable<string[]>>;
}

export async function printList(request: ListRequest, output: CommandOutput): Promise<void> {
  const { name, parameters } = request;
  await reading(request, output, async (source) => {
    const tables = async () => [(await source.tables()).map((table) => JSON.stringify(table))];
    const batches = await (name === "tables" ? tables() : source.lines(name, parameters));
    await printAll(batches, (lines) => lines.map(escaped).join("\n"), output);
  });
}

/** Opens the source of a request for `read`, and adds `--limit` to the request's parameters. */
export async function reading(
  request: ListRequest,
  output: CommandOutput,
  read: (source: OpenSource) => Promise<void>,
): Promise<void> {
  const { command, source, values, parameters } = request;
  const { limit } = values;
  if (limit !== undefined && !/^[1-9]\d{0,14}$/.test(limit))
    throw new CommandError(`--limit is "${limit}", it must be a whole number from 1`);
  if (limit !== undefined) parameters.set("limit", limit);
  if ("urls" in source) {
    const member = await findLeader(command, source.urls, values, { orFollower: true });
    if (!member.isLeader) output.printError(`${member.memberId} does not lead, so it may lack the latest changes`);
    return read(served(member));
  }
  try {
    await readStored(source.path, values, output, read);
  } catch (error) {
    throw asCommandError(error);
  }
}

/** Prints no faster than the reader reads, and stops when the reader closes the output. */
export async function printAll(
  batches: AsyncIterable<string[]> | Iterable<string[]>,
  textOf: (lines: readonly string[]) => string,
  output: CommandOutput,
): Promise<void> {
  for await (const lines of batches) {
    if (lines.length > 0) output.print(textOf(lines));
    if ((await output.drained?.()) === false) return;
  }
}

export function served(member: Leader): OpenSource {
  const get = async <Answer>(path: string) => (await readJson(await member.read(path))) as Answer;
  return {
    tables: async () => (await get<{ tables: TableSummary[] }>("api/tables")).tables,
    version: async () => (await get<{ version?: number | null }>("api/leader")).version ?? undefined,
    schema: () => get<ReportedSchema>("api/schema"),
    lines: async (name, parameters) => linesIn(await member.read(`api/${name}.jsonl?${parameters}`), member),
  };
}

async function* linesIn(pieces: AsyncIterable<Uint8Array>, { memberId }: Leader): AsyncGenerator<string[]> {
  const decoder = new TextDecoder();
  let start = "";
  for await (const piece of pieces) {
    const lines = decoder.decode(piece, { stream: true }).split("\n");
    lines[0] = start + lines[0];
    start = lines.pop() ?? "";
    yield lines;
  }
  if (start !== "") throw new CommandError(`the list of ${memberId} ends within a line`);
}

/** These modules need generated code, and the other commands must run without it. */
async function readStored(
  path: string,
  { functions }: StateValues,
  output: CommandOutput,
  read: (source: OpenSource) => Promise<void>,
): Promise<void> {
  const { withStoredState } = await import("./stored-state.ts");
  const { linesOf, stateList } = await import("../../runtime/operations/admin/state-lists.ts");
  function* split(pieces: Iterable<string>) {
    for (const piece of pieces) yield piece.split("\n").slice(0, -1);
  }
  await withStoredState(path, functions, output, ({ inspection, version }) =>
    read({
      tables: async () => inspection.tables(),
      version: async () => version,
      schema: async () => inspection.json(),
      lines: async (name, parameters) => split(linesOf(stateList(name, inspection, parameters))),
    }),
  );
}

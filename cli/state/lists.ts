import { json as readJson } from "node:stream/consumers";
import type { ListName } from "../../runtime/admin/state-lists.ts";
import { forPeople } from "../backup-progress.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import { escaped } from "../log-lines.ts";
import { findLeader, type Leader } from "../operator.ts";
import type { Source, StateValues } from "./source.ts";

export interface ListRequest {
  readonly command: string;
  readonly source: Source;
  readonly values: StateValues;
  readonly name: ListName | "tables";
  readonly parameters: URLSearchParams;
}

/** Prints no faster than the reader reads, and ends if the reader does. */
export async function printList(request: ListRequest, output: CommandOutput): Promise<void> {
  const { limit } = request.values;
  if (limit !== undefined && !/^[1-9]\d{0,14}$/.test(limit))
    throw new CommandError(`--limit is "${limit}", it must be a whole number from 1`);
  if (limit !== undefined) request.parameters.set("limit", limit);
  const { source } = request;
  const batches = "urls" in source ? served(source.urls, request, output) : stored(source.path, request, output);
  for await (const lines of batches) {
    if (lines.length > 0) output.print(lines.map(escaped).join("\n"));
    if ((await output.drained?.()) === false) return;
  }
}

/** The lines of a list at an admin endpoint, as they arrive. */
export async function* linesAt(member: Leader, name: ListName, parameters: URLSearchParams): AsyncGenerator<string[]> {
  const decoder = new TextDecoder();
  let start = "";
  for await (const piece of await member.read(`api/${name}.jsonl?${parameters}`)) {
    const lines = decoder.decode(piece, { stream: true }).split("\n");
    lines[0] = start + lines[0];
    start = lines.pop() ?? "";
    yield lines;
  }
  if (start !== "") throw new CommandError(`the list of ${member.memberId} ends within a line`);
}

async function* served(urls: readonly string[], request: ListRequest, output: CommandOutput) {
  const { command, values, name, parameters } = request;
  const member = await findLeader(command, urls, values, { orFollower: true });
  if (!member.isLeader) output.printError(`${member.memberId} does not lead, so it may lack the latest changes`);
  if (name !== "tables") return yield* linesAt(member, name, parameters);
  const { tables } = (await readJson(await member.read("api/tables"))) as { readonly tables: readonly object[] };
  yield tables.map((table) => JSON.stringify(table));
}

/** These modules need generated code, and the other commands must run without it. */
async function* stored(path: string, { values, name, parameters }: ListRequest, output: CommandOutput) {
  const { storedState } = await import("./stored-state.ts");
  const { linesOf, stateList } = await import("../../runtime/admin/state-lists.ts");
  try {
    const inspection = await storedState(path, values.functions, output);
    if (name === "tables") yield inspection.tables().map((table) => JSON.stringify(table));
    else for (const piece of linesOf(stateList(name, inspection, parameters))) yield piece.slice(0, -1).split("\n");
  } catch (error) {
    throw forPeople(error);
  }
}

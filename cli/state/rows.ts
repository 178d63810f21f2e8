import { limits } from "../../runtime/admin/limits.ts";
import { type Command, CommandError, type CommandOutput, type ExitCode, parseOptions, usageError } from "../command.ts";
import { discreet } from "../discreet-command.ts";
import { type InputFile, inputFile } from "../input-file.ts";
import { escaped } from "../log-lines.ts";
import { countText } from "../schema-file.ts";
import { printList } from "./lists.ts";
import { type OrderLine, Orders, RefusedLine } from "./orders.ts";
import { parametersOf, refuseOptions, sourceIn, stateOptions, stateUsage } from "./source.ts";
import { LineError, LineSplitter, type TextLine } from "./text-lines.ts";

export const rowsCommand: Command = discreet({
  name: "rows",
  summary: "print, import, mend or delete the rows of a service",
  usage: `Prints the tables of a service with their sizes, or the rows of one, as JSON lines. The first parts of a key select
the rows that begin with them. Write -- before a part that begins with a dash.

Usage:
  hawser rows SOURCE [TABLE[.INDEX] [PART...]] [--from KEY] [--to KEY] [--after KEY] [--reverse] [--limit COUNT]
  hawser rows URL... TABLE --put [FILE] [--new | --was ROW]
  hawser rows URL... TABLE PART... --delete

Options:
  --from KEY          the lowest key to print: one part, or several as an array in JSON
  --to KEY            the highest key to print
  --after KEY         continues a list after this key
  --reverse           begins with the highest key
  --put               adds or replaces the rows of FILE or standard input, one on each line. You may repeat an import.
                      It does not move context.id, so a new id can overwrite an imported row
  --new               leaves a row as it is if its key exists
  --was ROW           puts one row, and only if the stored one is still this JSON
  --delete            deletes the row with this whole key
${stateUsage}

Exit codes: 0 done; 1 a row was refused, or there was none to delete; 2 the command could not run, or was cut off.

Examples:
  hawser rows http://127.0.0.1:7001 invoices.byCustomer acme
  hawser rows shop.backup customers > customers.jsonl
  hawser rows http://127.0.0.1:7001 customers --put customers.jsonl`,

  async run(args, output) {
    const { values, positionals } = parseOptions("rows", args, { ...stateOptions, ...OPTIONS });
    const [source, [place, ...parts]] = sourceIn("rows", positionals);
    if (!values.put) refuseOptions("rows", values, ["new", "was"], "without --put");
    if (place === undefined) {
      refuseOptions("rows", values, [...RANGE_OPTIONS, "put", "delete"], "without a table");
      await printList({ command: "rows", source, values, name: "tables", parameters: parametersOf({}) }, output);
      return 0;
    }
    const [, table, index] = /^([^.]*)(?:\.(.*))?$/s.exec(place) ?? [];
    if (!values.put && !values.delete) {
      const [from, to, after] = [values.from, values.to, values.after].map(keyOf);
      const prefix = parts.length === 0 ? undefined : JSON.stringify(parts);
      const parameters = parametersOf({ table, index, prefix, from, to, after, reverse: values.reverse });
      await printList({ command: "rows", source, values, name: "rows", parameters }, output);
      return 0;
    }
    refuseOptions("rows", values, [...RANGE_OPTIONS, ...(values.put ? ["delete"] : [])], "in this change");
    if (values.was !== undefined) refuseOptions("rows", values, ["new"], "with --was");
    if (index !== undefined) throw usageError("rows", "a change needs a table, not an index");
    if (values.put ? parts.length > 1 : parts.length === 0)
      throw usageError("rows", values.put ? "--put reads one file" : "--delete needs the key of a row");
    const orders = await Orders.open("rows", source, values);
    if (values.delete) return deleteRow(orders, `api/rows/delete?${parametersOf({ table })}`, parts, output);
    const path = `api/rows/put?${parametersOf({ table, new: values.new, was: values.was !== undefined })}`;
    return putRows(orders, path, inputFile(parts[0] ?? "-"), values.was, output);
  },
});

function keyOf(text: string | undefined): string | undefined {
  return text === undefined || text.startsWith("[") ? text : JSON.stringify([text]);
}

async function deleteRow(orders: Orders, path: string, key: readonly string[], output: CommandOutput) {
  try {
    await orders.send(path, [{ name: "the key", text: JSON.stringify(key) }]);
  } catch (error) {
    if (!(error instanceof RefusedLine)) throw error;
    output.printError(error.message);
    return 1;
  }
  if (orders.changedCount === 0) output.printError("no row has this key");
  else output.print("1 row deleted");
  return orders.changedCount === 0 ? 1 : 0;
}

async function putRows(
  orders: Orders,
  path: string,
  file: InputFile,
  was: string | undefined,
  output: CommandOutput,
): Promise<ExitCode> {
  try {
    if (was === undefined) await orders.sendAll(path, rowsIn(file), output);
    else
      await orders.send(path, [
        await onlyRow(file),
        { name: "--was", text: was.replace(/[\r\n]/g, " ").trim() || "null" },
      ]);
  } catch (error) {
    const isRefused = error instanceof RefusedLine || error instanceof LineError;
    const place = error instanceof LineError ? `${file.name}, line ${error.number}: ` : "";
    if (isRefused) output.printError(escaped(place + error.message));
    if (was === undefined && (isRefused || orders.doneCount > 0)) {
      const done = orders.doneCount === 0 ? "No row is" : `The first ${orders.doneCount} of the rows are`;
      output.printError(`${done} imported${isRefused ? "" : " for sure"}. You can repeat the whole import.`);
    }
    if (isRefused) return 1;
    throw error;
  } finally {
    file.close();
  }
  const count = was === undefined ? orders.doneCount : 1;
  output.print(`${countText(count, "row")} read, ${orders.changedCount} changed`);
  return 0;
}

async function onlyRow(file: InputFile): Promise<OrderLine> {
  const rows: OrderLine[] = [];
  for await (const row of rowsIn(file)) if (rows.push(row) > 1) break;
  if (rows[0] !== undefined && rows.length === 1) return rows[0];
  throw new CommandError(`--was needs exactly one new row in ${file.name}`);
}

async function* rowsIn(file: InputFile): AsyncGenerator<OrderLine> {
  const splitter = new LineSplitter(limits.adminOrderBytesMax);
  const rowOf = ({ number, text }: TextLine): OrderLine => {
    if (text.startsWith("[") || text === "{")
      throw new LineError(number, "each line must be one whole object; jq -c writes such lines");
    return { name: `${file.name}, line ${number}`, text };
  };
  for await (const chunk of file.chunks) for (const line of splitter.push(chunk)) yield rowOf(line);
  for (const line of splitter.end()) yield rowOf(line);
}

const RANGE_OPTIONS = ["from", "to", "after", "reverse", "limit"];

const OPTIONS = {
  from: { type: "string" },
  to: { type: "string" },
  after: { type: "string" },
  reverse: { type: "boolean" },
  put: { type: "boolean" },
  new: { type: "boolean" },
  was: { type: "string" },
  delete: { type: "boolean" },
} as const;

import { operatorOptions, operatorUsage } from "../cluster/admin-client.ts";
import { usageError } from "../command.ts";

/** The options that `hawser rows`, `jobs` and `timers` share, for `parseOptions`. */
export const stateOptions: typeof operatorOptions & Readonly<Record<"limit" | "as" | "functions", { type: "string" }>> =
  {
    ...operatorOptions,
    limit: { type: "string" },
    as: { type: "string" },
    functions: { type: "string" },
  };

export type StateValues = { readonly [Name in keyof typeof stateOptions]?: string | undefined };

/** The lines of a command's help for `stateOptions`. */
export const stateUsage: string = `  --limit COUNT       prints at most this many lines
  --as NAME           the name that the log records with a change. It is not verified. Default: your user name
  --functions FILE    for a directory or a backup: the module with the schema's own functions, if it has one
${operatorUsage}

SOURCE is the admin endpoints of a running service, the data directory of a cleanly stopped one, a backup, a kept state,
or a manifest in a member's SNAPSHOTS. A change needs the endpoint of the leader, so give those of all members.
docs/operating/state.md is the guide.`;

/** Where the state of a service is: at admin endpoints, or in a directory or a backup. */
export type Source = { readonly urls: readonly string[] } | { readonly path: string };

/** Separates the source from the operands after it. */
export function sourceIn(command: string, operands: readonly string[]): [Source, readonly string[]] {
  const [path] = operands;
  if (!path) throw usageError(command, `${command} needs the URL of an admin endpoint, a data directory or a backup`);
  const end = operands.findIndex((operand) => !/^[a-z]+:\/\//i.test(operand));
  if (end === 0) return [{ path }, operands.slice(1)];
  return end < 0 ? [{ urls: operands }, []] : [{ urls: operands.slice(0, end) }, operands.slice(end)];
}

/** Refuses the options that would have no effect. */
export function refuseOptions(command: string, values: object, names: readonly string[], where: string): void {
  const stray = names.find((name) => Reflect.get(values, name) !== undefined);
  if (stray !== undefined) throw usageError(command, `--${stray} has no meaning ${where}`);
}

/** `true` is a parameter without a value. */
export function parametersOf(values: Readonly<Record<string, string | boolean | undefined>>): URLSearchParams {
  const given = Object.entries(values).filter(([, value]) => value !== undefined && value !== false);
  return new URLSearchParams(given.map(([name, value]): [string, string] => [name, value === true ? "" : `${value}`]));
}

import { inspect } from "node:util";
import { HandlerFault } from "../../../protocol/replicated/handler-fault.ts";
import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import { placeOf } from "../../../shared/telemetry/error-location.ts";
import type { ServiceDefinition, TableDefinition } from "../definition.ts";

export interface Finding {
  readonly kind: string;
  readonly text: () => string;
}

/**
 * The problems that block a version change or a start. Each kind is listed once, with its first case and the number of
 * further cases.
 */
export class Findings {
  readonly #kinds = new Map<string, { readonly text: string; others: number }>();

  /** `text` is called only for the first case of a kind, because there may be millions. */
  add(kind: string, text: () => string): void {
    const known = this.#kinds.get(kind);
    if (known === undefined) this.#kinds.set(kind, { text: text(), others: 0 });
    else known.others += 1;
  }

  get texts(): readonly string[] {
    return [...this.#kinds.values()].map(({ text, others }) => (others > 0 ? `${text} (and ${others} more)` : text));
  }
}

/**
 * The end of a build's finding, if a handler has broken a rule: its line. No log shows that line, and hawser's message does
 * not lead to it as a handler's own does.
 */
export function lineOfFault(error: unknown): string {
  const { at } = error instanceof HandlerFault ? placeOf(error) : {};
  return at === undefined ? "" : ` (at ${at})`;
}

/** Formats a user's value on one line, with its control characters escaped. */
export function shown(value: unknown): string {
  return inspect(value, { breakLength: Number.POSITIVE_INFINITY, compact: true, maxStringLength: 100 });
}

export function unknownName(what: string, name: unknown, names: readonly string[]): InvalidArgumentError {
  return new InvalidArgumentError(`${what} ${shown(name)}${names.length > 0 ? `, only ${names.join(", ")}` : ""}`);
}

/** Throws `InvalidArgumentError` if there is no such table. */
export function tableNamed({ tables }: ServiceDefinition, name: string): TableDefinition {
  const names = tables.map((table) => table.name);
  const table = tables[names.indexOf(name)];
  if (table === undefined) throw unknownName("the service has no table", name, names);
  return table;
}

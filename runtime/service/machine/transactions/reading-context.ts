import type { QueryContext, SessionInfo } from "../../../protocol/replicated/state-machine.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import type { Context } from "../service-code.ts";
import type { ServiceGuard } from "../service-guard.ts";

/** The running query, and the source of its caller and session. */
export interface Reading {
  readonly query: string;
  readonly guard: ServiceGuard | undefined;
  readonly context: QueryContext | undefined;
}

/**
 * Creates the context for a query's handler. Watchers share an answer only if the handler has read neither `caller` nor
 * `session`, so both are getters. They are own properties of the object, so that a spread copies them. All contexts share
 * the two functions, because V8 makes a slow dictionary of a literal with getters.
 */
export function readingContext(tables: Context["tables"], callVersion: number, reading: Reading): ReadingContext {
  const own = { tables, callVersion, [READING]: reading };
  Object.defineProperty(own, "caller", CALLER);
  return Object.defineProperty(own, "session", SESSION) as typeof own & ReadingContext;
}

export interface ReadingContext {
  readonly tables: Context["tables"];
  readonly callVersion: number;
  readonly caller: unknown;
  readonly session: SessionInfo;
}

type Own = ReadingContext & { readonly [READING]: Reading };

/** A symbol instead of a private field, because a proxy of the context would lack a private field. */
const READING = Symbol("reading");

const CALLER: PropertyDescriptor = {
  enumerable: true,
  configurable: true,
  get(this: Own) {
    const { guard, context } = this[READING];
    return guard?.callerOf(this.session, { reader: context });
  },
};

const SESSION: PropertyDescriptor = {
  enumerable: true,
  configurable: true,
  get(this: Own) {
    const { query, context } = this[READING];
    if (context === undefined) throw ownError(new TypeError(`${query} reads the session, so query() needs a context`));
    return context.session;
  },
};
